// SPDX-License-Identifier: MIT
// Runs consumers under inboxd.  Import the package before anything slow: the import sends the handshake.

/** The AMQP properties have the same names as in amqplib. */
export interface Properties {
  contentType?: string;
  contentEncoding?: string;
  deliveryMode?: number;
  priority?: number;
  correlationId?: string;
  replyTo?: string;
  expiration?: string | number;
  messageId?: string;
  timestamp?: number;
  type?: string;
  userId?: string;
  appId?: string;
}

/** Headers are as in amqplib: bytes are a Buffer, and a timestamp is `{"!": "timestamp", value: seconds}`. */
export type Headers = Record<string, unknown>;

export interface PublishOptions extends Properties {
  /** Without `exchange`, the default exchange is used, for which the routing key is the name of a queue. */
  exchange?: string;
  headers?: Headers;
  delayMs?: number;
  /** Messages with the same orderKey are published in order. */
  orderKey?: string;
  /** If true, the message is a reply, and is dropped if its queue is gone. */
  answer?: boolean;
  /** If false, the message counts as published even if no queue takes it. */
  mandatory?: boolean;
}

export interface Message {
  readonly key: string | undefined;
  /** Pass the idempotency key on to other systems.  It is the same in every attempt. */
  readonly idempotencyKey: string | undefined;
  /** Attempts count from 1. */
  readonly attempt: number;
  /** If true, other messages share the transaction, and this message runs again alone after a failure. */
  readonly isBatched: boolean;
  /** If true, this is a replay that drops what the handler publishes. */
  readonly isWithheld: boolean;
  /** If true, the message runs under `commit: real`, so no failure undoes what the handler has committed. */
  readonly hasRealCommits: boolean;
  readonly traceparent: string | undefined;
  readonly exchange: string;
  readonly routingKey: string;
  readonly redelivered: boolean;
  readonly properties: Properties;
  readonly headers: Headers;
  readonly body: Buffer;
  text(): string;
  /** Throws Reject if the body is not JSON. */
  json<T = any>(): T;
  /**
   * Publishes after the commit.  A body that is neither a string nor bytes is sent as JSON.  Under `commit: real` the
   * message joins the open transaction if that has written, and otherwise is sent at once.
   */
  publish(routingKey: string, body: unknown, options?: PublishOptions): void;
  /** Runs the hook after the real commit, at most once, in a transaction of its own. */
  afterCommit(hook: () => unknown): void;
}

export interface ServeOptions {
  /** Executes the query on the application's connection, and returns its only value. */
  probe?: (query: string) => unknown;
  /** Runs before the process ends, when inboxd stops it. */
  close?: () => unknown;
}

/** Rolls back.  The message runs again, after `delayMs` or else after the consumer's `retry.delays`. */
export class Retry extends Error {
  constructor(reason?: string, options?: { delayMs?: number; cause?: unknown });
  readonly delayMs: number | undefined;
}

/** Rolls back.  The message runs again when its entity has a success, or when `wake` is called with `name`. */
export class Wait extends Error {
  constructor(name?: string);
}

/** Rolls back.  The message is parked as failed. */
export class Reject extends Error {
  constructor(reason?: string, options?: { cause?: unknown });
}

/**
 * Calls the handler for one message after the other, and ends the process when inboxd stops.  With the option
 * `result` of the consumer, what the handler returns is stored.  Any exception but Reject and Wait leads to a retry.
 * Under `commit: real`, only Retry repeats a message that has committed something.
 */
export function serve(handler: (message: Message) => unknown, options?: ServeOptions): Promise<never>;

/** Returns the message whose handler has made this call, or undefined if that handler has finished. */
export function currentMessage(): Message | undefined;

/** A client of `pg` fits, and so does an EntityManager of TypeORM. */
export interface Queryable {
  query(text: string, values: any[]): Promise<any>;
}

export interface TimeoutOptions extends Omit<PublishOptions, 'messageId' | 'answer'> {
  delayMs: number;
  /** Names a broker of inboxd's configuration. */
  broker?: string;
}

/** A timeout is a delayed message with a name.  Each call is a statement in the connection's current transaction. */
export class Timeouts {
  /** `schema` is written as in SQL.  It defaults to the consumer's schema, and outside inboxd to `messaging`. */
  constructor(connection: Queryable, options?: { schema?: string });
  /** Publishes a message after `delayMs`.  Returns whether it has replaced a waiting timeout. */
  set(name: string, routingKey: string, body: unknown, options: TimeoutOptions): Promise<boolean>;
  /** Returns whether the timeout was waiting.  If so, and if the transaction commits, it is never published. */
  cancel(name: string): Promise<boolean>;
}

// SPDX-License-Identifier: MIT
// Consumers that run under inboxd.  Import this before anything slow: the import greets inboxd.

/** AMQP's properties, by the names that amqplib has for them. */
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

/** As in amqplib: bytes are a Buffer, and a timestamp is `{"!": "timestamp", value: seconds}`. */
export type Headers = Record<string, unknown>;

export interface PublishOptions extends Properties {
  /** By default the default exchange, for which the routing key is the name of a queue. */
  exchange?: string;
  headers?: Headers;
  delayMs?: number;
  /** Messages with the same value are published in order. */
  orderKey?: string;
  /** The message is dropped if its queue is gone. */
  answer?: boolean;
  /** `false`: the message needs no subscriber. */
  mandatory?: boolean;
}

export interface Message {
  readonly key: string | undefined;
  /** A key to pass on to other systems, the same in every attempt. */
  readonly idempotencyKey: string | undefined;
  /** 1 the first time. */
  readonly attempt: number;
  /** Whether other messages share its transaction. If so, it runs again alone after a failure. */
  readonly isBatched: boolean;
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
  /** Publishes after the commit.  A body that is neither a string nor bytes is sent as JSON. */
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

/** Rolls back.  The message is parked as failed. */
export class Reject extends Error {
  constructor(reason?: string, options?: { cause?: unknown });
}

/**
 * Calls the handler for one message after the other, and ends the process when inboxd stops.  With the option
 * `result` of the consumer, what the handler returns is stored.  Any exception but Reject leads to a retry.
 */
export function serve(handler: (message: Message) => unknown, options?: ServeOptions): Promise<never>;

/** The message whose handler has made this call, if it still runs. */
export function currentMessage(): Message | undefined;

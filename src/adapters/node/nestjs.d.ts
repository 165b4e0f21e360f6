// SPDX-License-Identifier: MIT
// NestJS microservices under inboxd.
import type { CustomTransportStrategy, RmqOptions, Serializer } from '@nestjs/microservices';

/** The options of Transport.RMQ.  Those for the connection, the queue and its bindings have no effect. */
export type InboxdOptions = NonNullable<RmqOptions['options']> & {
  /** Executes the query on the application's connection, and returns its only value.  Replaces the search for it. */
  probe?: (query: string) => unknown;
  /** Names of providers whose connections lead to other databases. */
  except?: string[];
};

/** A `strategy` in place of Transport.RMQ. */
export class InboxdServer implements CustomTransportStrategy {
  constructor(options?: InboxdOptions);
  listen(callback: () => void): Promise<void>;
  close(): Promise<void>;
}

/**
 * A `serializer` for a client, which gives each message without an id the one that `idOf` returns, or a random one.
 * It also works outside inboxd.  `serializer` is the one that the client had before.
 */
export function messageIds(
  idOf?: (packet: { pattern: any; data: any }) => string | number | undefined,
  serializer?: Serializer,
): Serializer;

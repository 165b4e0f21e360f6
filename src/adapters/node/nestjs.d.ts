// SPDX-License-Identifier: MIT
// Runs NestJS microservices under inboxd.
import type { CustomTransportStrategy, RmqOptions, Serializer } from '@nestjs/microservices';

/** The options are those of Transport.RMQ.  Without `queue`, nothing is declared. */
export type InboxdOptions = NonNullable<RmqOptions['options']> & {
  /** Executes the query on the application's connection, and returns its only value.  No providers are searched. */
  probe?: (query: string) => unknown;
  /** Names the providers whose connections are not checked, because they lead to other databases. */
  except?: string[];
};

/** Pass an InboxdServer as `strategy` in place of Transport.RMQ. */
export class InboxdServer implements CustomTransportStrategy {
  constructor(options?: InboxdOptions);
  listen(callback: () => void): Promise<void>;
  close(): Promise<void>;
}

/**
 * Returns a `serializer` for a client.  A message without an id gets the id that `idOf` returns, or a random one.  This
 * also works outside inboxd.  The argument `serializer` is the one that the client had before.
 * `idOf` also sees the requests of `send`.  Return undefined for them, because a repeated id gets no reply.
 */
export function messageIds(
  idOf?: (packet: { pattern: any; data: any }) => string | number | undefined,
  serializer?: Serializer,
): Serializer;

import { decodeCommand } from '@raft-lab/node/registers/command.ts';

/** Returns the idempotency key of a command, or null if it has none. */
export function keyOf(command: Uint8Array): string | null {
  const { session } = decodeCommand(command);
  return session && `${session.client}/${session.number}`;
}

/** Reads what the playground shows of your Raft. A field is left out if it does not have the name of the tutorial. */
import { Registers } from '../plumbing/registers.ts';
import { statusOf } from '../plumbing/status.ts';
import type { Raft } from '../raft.ts';

const ENTRIES_SHOWN = 20;

export function inspect(raft: Raft, me: string): string {
  const { votedFor, log, registers, electionAt } = raft as unknown as Record<string, unknown>;
  return JSON.stringify({
    status: statusOf(raft, me),
    vote: votedFor,
    log: Array.isArray(log) ? { length: log.length, last: log.slice(-ENTRIES_SHOWN) } : undefined,
    registers: registers instanceof Registers ? registers.dump().values : undefined,
    electionAt,
  });
}

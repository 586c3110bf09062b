/** Tells from a leader's messages at which point a write got stuck. */
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { AppendEntries } from '../../formats/history/rpc.ts';

interface StalledWrite {
  readonly value: string;
  /** What the node has sent since the write. */
  readonly appends: readonly AppendEntries[];
  readonly isOnMajority: (index: number) => boolean;
  /** Set if the write has an idempotency key: whether the node has acknowledged that key before. */
  readonly isRetry?: boolean | undefined;
}

/** Two for each follower: a leader sends an entry, and perhaps a heartbeat, before it has the acknowledgements. */
const appendsBeforeCommitMax = 8;

/** Returns undefined unless the node was the leader of one term throughout. */
export function ruleOfStalledWrite({
  value,
  appends,
  isOnMajority,
  isRetry,
}: StalledWrite): RaftRuleName | undefined {
  if (new Set(appends.map(({ term }) => term)).size !== 1) return undefined;
  const commands = appends.flatMap(({ prevLogIndex, entries }) =>
    entries.flatMap(({ command = null }, at) =>
      // Captured messages have their commands as JSON text.
      command === null || command === 'null'
        ? []
        : { index: prevLogIndex + 1 + at, text: JSON.stringify(command) },
    ),
  );

  // A later attempt of the write may have committed an earlier one, so only the last shows where writes get stuck.
  const index = Math.max(
    0,
    ...commands.filter(({ text }) => text.includes(value)).map((entry) => entry.index),
  );
  if (index === 0 || !isOnMajority(index)) return undefined;
  if (appends.every(({ leaderCommit }) => leaderCommit < index)) {
    const later = appends.filter(({ prevLogIndex, entries }) => prevLogIndex + entries.length >= index);
    return later.length > appendsBeforeCommitMax ? 'commits-what-quorum-holds' : undefined;
  }
  if (isRetry === undefined) return 'clients-answered';
  // A new key may have been mistaken for an old one, which no rule describes.
  return isRetry ? 'retries-once' : undefined;
}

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
  if (commands.length === 0) return 'leader-serves';
  const index = commands.find(({ text }) => text.includes(value))?.index;
  if (index === undefined || !isOnMajority(index)) return undefined;
  if (appends.every(({ leaderCommit }) => leaderCommit < index)) return 'commits-what-quorum-holds';
  if (isRetry === undefined) return 'clients-answered';
  // A new key may have been mistaken for an old one, which no rule describes.
  return isRetry ? 'retries-once' : undefined;
}

/** Tells from a leader's messages at which point a write got stuck. */
import { MessageIndex } from '../../check/invariants/messages/message-index.ts';
import { isQuorum } from '../../check/invariants/quorums.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { AppendEntries } from '../../formats/history/rpc.ts';
import type { Exchange } from './exchange.ts';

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

/**
 * Like `ruleOfStalledWrite`, for the exchange that an API check has cited, if that is a write which timed out.
 * @param messages those since the check began
 */
export function ruleOfStalledExchange(
  { node, request, outcome }: Exchange,
  messages: readonly MessageLine[],
  voters: readonly NodeId[],
): RaftRuleName | undefined {
  const [, value] = /^\{"value":"(\w+)"\}$/.exec(request.body ?? '') ?? [];
  if (value === undefined || outcome.kind !== 'none' || outcome.code !== 'timeout') return undefined;
  const config = { voters, outgoing: [] };
  const monitor = new MessageIndex({
    isTracked: (name) => name === node,
    voterConfigs: [config],
    initialEntries: 0,
  });
  for (const line of messages) monitor.addLine(line);
  const appends = monitor.exchanges.flatMap(({ from, request: call }) =>
    from === node && call.type === 'AppendEntries' ? call : [],
  );
  const term = appends[0]?.term ?? 0;
  const isOnMajority = (index: number): boolean =>
    isQuorum(config, (voter) => monitor.node(node).isReplica(voter, term, index));
  return ruleOfStalledWrite({ value, appends, isOnMajority });
}

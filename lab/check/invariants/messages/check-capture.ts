/** Checks all captured messages of a run against the invariants. */
import type { NodeId } from '../../../formats/history/history.ts';
import type { MessageLine } from '../../../formats/history/messages.ts';
import type { RaftRuleName } from '../catalogue.ts';
import type { VoterConfig } from '../quorums.ts';
import { checkOneLeaderPerTerm } from '../rules/elections.ts';
import type { Violation } from '../violation.ts';
import { checkAgainstCommits, checkSender } from './check-message.ts';
import { UsableConfigurations } from './configurations.ts';
import { MessageIndex, type IndexedMessage } from './message-index.ts';

/**
 * An observation of a node that does not come from its messages: the node either reported a configuration or
 * stopped.
 */
export interface NodeEvent {
  readonly node: NodeId;
  readonly timeNs: number;
  /**
   * The log index of the committed configuration that the node reported, or undefined if the node stopped.
   * The node cannot go back to an earlier configuration until it restarts.
   */
  readonly configIndex?: number;
  /** Whether the lab wiped the disk of the stopped node. */
  readonly isDiskWiped?: boolean;
}

/**
 * The rules that can still be checked after a gap in the capture, because the captured messages themselves
 * prove a violation. The other rules infer a violation from a missing message (a vote, an acknowledgement, a
 * truncation), so after a gap they would accuse correct nodes.
 */
const soundAfterGap: ReadonlySet<RaftRuleName> = new Set([
  'one-vote-a-term',
  'votes-remembered',
  'one-leader-a-term',
  'entries-keep-term',
  'leader-completeness',
]);

/**
 * Replays the captured messages, and returns the first violation of each rule by each node, in order of time.
 *
 * @param events what the lab observed about the nodes, sorted by time
 * @param complete an index of all of `lines`. The replay needs it to look ahead, because a leader can use a
 * configuration before sending it.
 */
export function checkCapture(
  lines: readonly MessageLine[],
  initialConfig: VoterConfig,
  events: readonly NodeEvent[],
  complete = MessageIndex.of(lines),
): readonly Violation[] {
  const usable = new UsableConfigurations(initialConfig, complete.configurations);
  const index = new MessageIndex({
    isTracked: () => true,
    voterConfigs: usable.configs,
    initialEntries: countInitialEntries(complete),
  });
  const violations = new Map<string, Violation>();
  const pendingEvents = events.values();
  let event = pendingEvents.next().value;
  for (const line of lines) {
    for (; event !== undefined && event.timeNs <= line.time; event = pendingEvents.next().value)
      applyEvent(index, usable, event);
    if ('call' in line) usable.advanceTo(index.messages.length);
    const message = index.addLine(line);
    if (message === undefined) continue;
    for (const violation of checkMessage(index, message)) {
      const key = `${violation.node} ${violation.rule}`;
      if (violations.has(key) || (index.hasGap && !soundAfterGap.has(violation.rule))) continue;
      violations.set(key, { ...violation, atNs: line.time });
    }
  }
  return [...violations.values()];
}

function checkMessage(index: MessageIndex, message: IndexedMessage): readonly Violation[] {
  const { exchange, response } = message;
  if (response !== undefined) return checkSender(index, message);
  const { from, request } = exchange;
  const { type, term } = request;
  const violations = [...checkSender(index, message), ...checkAgainstCommits(index.commits, from, request)];
  // Check for two leaders in one term only if the capture has a gap. Otherwise the vote count has already
  // shown that one of them was not elected.
  if (type !== 'AppendEntries' || !index.hasGap) return violations;
  const secondLeader = checkOneLeaderPerTerm(from, term, index.commits.firstLeaderOf(term) ?? from);
  return secondLeader === undefined ? violations : [...violations, secondLeader];
}

function applyEvent(
  index: MessageIndex,
  usable: UsableConfigurations,
  { node, configIndex, isDiskWiped = false }: NodeEvent,
): void {
  const state = index.node(node);
  if (isDiskWiped) state.diskWiped();
  if (configIndex === undefined) state.restarted();
  else if (usable.hasIndex(configIndex)) state.usesConfig(configIndex);
}

/**
 * Returns the number of entries that every log starts with. No node can append entries before the first
 * leader is elected, so this is the `lastLogIndex` in the earliest vote requests.
 */
function countInitialEntries({ messages }: MessageIndex): number {
  let count = 0;
  for (const {
    exchange: { request },
  } of messages) {
    if (request.type !== 'RequestVote') break;
    count = Math.max(count, request.lastLogIndex);
  }
  return count;
}

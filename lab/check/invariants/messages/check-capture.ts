/** Checks all captured messages and statuses of a run against the invariants. */
import type { NodeId, Status } from '../../../formats/history/history.ts';
import type { MessageLine } from '../../../formats/history/messages.ts';
import type { RaftRuleName } from '../../rules/rules.ts';
import type { VoterConfig } from '../quorums.ts';
import { withObservedImpact, withOutcomeOfElection } from './harmless-message.ts';
import type { Violation } from '../violation.ts';
import { checkMessage } from './check-message.ts';
import { checkReportedCommit, checkReportedLog, checkReportedTerm } from './check-status.ts';
import { Configurations, UsableConfigurations } from './configurations.ts';
import { MessageIndex } from './message-index.ts';

/** An observation of a node that does not come from its messages. */
export type NodeEvent = { readonly node: NodeId; readonly timeNs: number } & (
  | { readonly kind: 'down' | 'up' | 'wiped' | 'failing-disk' | 'unseen-snapshots' }
  /** The node reported a committed configuration. It cannot go back to an earlier one until it restarts. */
  | { readonly kind: 'configuration'; readonly configIndex: number }
  | { readonly kind: 'change-requested'; readonly from: readonly NodeId[]; readonly to: readonly NodeId[] }
  | { readonly kind: 'status-requested' | 'status-received'; readonly status: Status }
);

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
 */
export function checkCapture(
  lines: readonly MessageLine[],
  initialConfig: VoterConfig,
  events: readonly NodeEvent[],
): { readonly violations: readonly Violation[]; readonly index: MessageIndex } {
  // Look ahead, because a leader can use a configuration before it sends it.
  const configurations = new Configurations();
  for (const [at, line] of lines.entries()) if ('call' in line) configurations.add(line.call, at);
  const usable = new UsableConfigurations(initialConfig, configurations);
  const index = new MessageIndex({
    isTracked: () => true,
    voterConfigs: usable.configs,
    initialEntries: countInitialEntries(lines),
    hasDeliveries: lines.some((line) => 'delivered' in line),
    isCompact: true,
  });
  const [inMessages, inStatuses] = [new Map<string, Violation>(), new Map<string, Violation>()];
  const keep = (found: Map<string, Violation>, violation: Violation | undefined, atNs: number): void => {
    if (violation === undefined || (index.hasGap && !soundAfterGap.has(violation.rule))) return;
    const key = `${violation.node} ${violation.rule} ${violation.impact?.severity}`;
    if (!found.has(key)) found.set(key, { ...violation, atNs });
  };
  const candidacies: { readonly violation: Violation; readonly term: number; readonly atNs: number }[] = [];
  const pendingEvents = events.values();
  let event = pendingEvents.next().value;
  for (const [at, line] of lines.entries()) {
    usable.advanceTo(at);
    // A gap may have begun at any time since the previous line, so it comes before the events of that time.
    if (!('unheard' in line))
      for (; event !== undefined && event.timeNs <= line.time; event = pendingEvents.next().value)
        keep(inStatuses, applyEvent(index, usable, event), event.timeNs);
    const message = index.addLine(line);
    if (message === undefined) continue;
    for (const violation of checkMessage(index, message))
      if (violation.rule === 'one-vote-a-term' && message.response === undefined)
        candidacies.push({ violation, term: message.exchange.request.term, atNs: line.time });
      else keep(inMessages, withObservedImpact(index, message, violation), line.time);
  }
  for (const { violation, term, atNs } of candidacies)
    keep(inMessages, withOutcomeOfElection(index, term, violation), atNs);
  const inOrder = [...inMessages.values()].toSorted((a, b) => (a.atNs ?? 0) - (b.atNs ?? 0));
  // A message is the better evidence: reports can show it, and find the line that sent it.
  return { violations: inOrder.length > 0 ? inOrder : [...inStatuses.values()], index };
}

function applyEvent(
  index: MessageIndex,
  usable: UsableConfigurations,
  event: NodeEvent,
): Violation | undefined {
  const { kind } = event;
  const state = index.node(event.node);
  if (kind === 'status-requested') return checkReportedTerm(state, event.status.term);
  if (kind === 'status-received')
    return checkReportedLog(state, event.status) ?? checkReportedCommit(index, state, event.status);
  if (kind === 'change-requested') index.addChangeRequest(event.from, event.to);
  if (kind === 'wiped') state.diskWiped();
  if (kind === 'wiped' || kind === 'down') state.restarted();
  if (kind === 'up') state.forgetUnpersisted();
  if (kind === 'failing-disk') state.keepsOwnEntries = false;
  if (kind === 'unseen-snapshots') state.hasUnseenSource = true;
  if (kind === 'configuration' && usable.hasIndex(event.configIndex)) state.usesConfig(event.configIndex);
  return undefined;
}

/**
 * Returns the number of entries that every log starts with. No node can append entries before the first
 * leader is elected, so this is the `lastLogIndex` in the earliest vote requests.
 */
function countInitialEntries(lines: readonly MessageLine[]): number {
  let count = 0;
  for (const line of lines) {
    if (!('call' in line)) continue;
    if (line.call.type !== 'RequestVote') break;
    count = Math.max(count, line.call.lastLogIndex);
  }
  return count;
}

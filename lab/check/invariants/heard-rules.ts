/** Which rules the messages between the nodes show broken. */
import type { NodeId } from '../../formats/history/history.ts';
import type { MessageLine, CallLine } from '../../formats/history/messages.ts';
import type { HeardBreach } from './breach.ts';
import { HeardCommits, type ReportBy } from './heard-commits.ts';
import { HeardVotings } from './heard-votings.ts';
import { judgeLeader } from './judge-elections.ts';
import { NodeMessages, type KnownState } from './node-messages.ts';
import type { VoterConfig } from './quorums.ts';
import type { RaftRuleName } from './catalogue.ts';

/** What the lab saw of a node beside its messages. */
export interface Sighting {
  readonly node: NodeId;
  readonly timeNs: number;
  /**
   * The index of the committed configuration by which it goes: by no earlier one until it ends. Undefined if
   * it ended.
   */
  readonly configuration?: number;
  /** Whether it has not only ended: the lab has emptied its disk. */
  readonly isEmptied?: boolean;
}

/**
 * The rules that captured messages prove broken on their own. The others conclude from a message that is absent (a vote,
 * an acknowledgement, a truncation), so after a gap in the capture they would accuse correct nodes.
 */
const soundAfterGap: ReadonlySet<RaftRuleName> = new Set([
  'one-vote-a-term',
  'votes-remembered',
  'one-leader-a-term',
  'entries-keep-term',
  'leader-completeness',
]);

/** Before anybody has led, candidates have only what is in every log from the beginning. */
function endOfFirstLogs(messages: readonly MessageLine[]): number {
  const calls = messages.flatMap((passed) => ('call' in passed ? [passed.call] : []));
  const led = calls.findIndex(({ type }) => type !== 'RequestVote');
  const first = led < 0 ? calls : calls.slice(0, led);
  return Math.max(0, ...first.map((call) => (call.type === 'RequestVote' ? call.lastLogIndex : 0)));
}

/**
 * In the order in which they were heard, each rule once for each node.
 * @param first the configuration that the cluster began with
 * @param sightings in the order of time
 */
export function brokenByMessages(
  messages: readonly MessageLine[],
  first: VoterConfig,
  sightings: readonly Sighting[],
): readonly HeardBreach[] {
  const breaches = new Map<string, HeardBreach>();
  const byNode = new Map<NodeId, NodeMessages>();
  const votings = new HeardVotings(first, messages);
  const committed = { upTo: endOfFirstLogs(messages) };
  const entries = new HeardCommits();
  const leaders = new Map<number, NodeId>();
  let nowNs = 0;
  let hasGap = false;
  const note = (node: NodeId, rule: RaftRuleName, seen: string): void => {
    if (hasGap && !soundAfterGap.has(rule)) return;
    const key = `${node} ${rule}`;
    if (!breaches.has(key)) breaches.set(key, { rule, node, timeNs: nowNs, seen });
  };
  const report: ReportBy = (node, broken) => {
    if (broken !== undefined) note(node, broken.rule, `${node} ${broken.says}`);
  };
  const messagesOf = (node: NodeId): NodeMessages => {
    const found =
      byNode.get(node) ??
      new NodeMessages(node, votings.possible, committed, (rule, _, seen) => note(node, rule, seen));
    byNode.set(node, found);
    return found;
  };
  /** The calls, each with the known state of the called node at that moment. Some have several answers. */
  const calls = new Map<number, { readonly passed: CallLine; readonly before: KnownState }>();
  const laterSightings = sightings.values();
  let next = laterSightings.next().value;
  for (const [at, passed] of messages.entries()) {
    hasGap ||= 'unheard' in passed;
    nowNs = passed.time;
    for (; next !== undefined && next.timeNs <= nowNs; next = laterSightings.next().value) {
      const { node, configuration, isEmptied = false } = next;
      if (isEmptied) messagesOf(node).emptied();
      if (configuration === undefined) messagesOf(node).restarted();
      else if (votings.isPlace(configuration)) messagesOf(node).configured(configuration);
    }
    votings.goOn(at);
    if ('call' in passed) {
      const { id, from, to, call } = passed;
      messagesOf(from).calls(call);
      messagesOf(to).called(call);
      calls.set(id, { passed, before: messagesOf(to).known });
      entries.hear(from, call, report);
      if (call.type !== 'AppendEntries') continue;
      const leader = leaders.get(call.term) ?? from;
      leaders.set(call.term, leader);
      // Without a gap, the count of votes has already shown which of two leaders was not elected.
      if (hasGap) report(from, judgeLeader(call.term, from, leader));
    } else if ('answer' in passed) {
      const { re, answer } = passed;
      const request = calls.get(re);
      if (request === undefined) continue;
      const { from, to, call } = request.passed;
      messagesOf(to).answered(from, call, answer, request.before);
      messagesOf(from).answers(to, call, answer);
    }
  }
  return [...breaches.values()];
}

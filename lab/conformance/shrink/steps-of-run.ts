/**
 * Converts the messages, faults and client requests that one node saw in a failed run into scenario steps.
 */
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import type { Operation } from '../../formats/history/operations.ts';
import { harnessNodes } from '../harness/settings.ts';
import type { FailedRun } from './failed-run.ts';
import { stepsOfMessages, twoWrites, type NodeMapping, type StepGroup } from './steps-of-messages.ts';
import type { Step } from '../steps/steps.ts';

/**
 * Steps up to 50 ms after the violation are included, because the recorded time of a violation is not exact.
 */
const slackNs = 5e7;
/**
 * The maximum number of consecutive reads, and of consecutive writes. More would only slow down the replay.
 */
const requestsMax = 2;
const appendedMax = 8;
/** The names of the fake peers. */
const peerNames = harnessNodes.slice(1);
const blockingEffects = new Set(['close', 'black-hole', 'hold']);

/**
 * @param isSparse omits client requests that are not evidence of the failure, and adds one write after each
 * election
 */
export function stepsOfRun(node: NodeId, run: FailedRun, isSparse = false): readonly Step[] {
  const { voters } = run.facts.plan;
  const spares = new Set(run.exchanges.map(({ to }) => to).filter((name) => !voters.includes(name)));
  const others = [...voters, ...spares].filter((other) => other !== node).slice(0, peerNames.length);
  const nameOf = (peer: NodeId): string | undefined => peerNames[others.indexOf(peer)];
  const mapping: NodeMapping = { node, peers: peerNames.slice(0, voters.length - 1), nameOf };
  const groups = [
    ...stepsOfMessages(run.exchanges, mapping),
    ...faultSteps(run.facts.history, mapping, others),
    ...requestSteps(run, node, isSparse),
    ...(run.rule === 'answered-when-committed' ? [{ atNs: run.untilNs, steps: partitionedWrites }] : []),
  ];
  const steps: Step[] = [];
  for (const { atNs, steps: groupSteps } of groups.toSorted((a, b) => a.atNs - b.atNs)) {
    if (atNs > run.untilNs + slackNs) break;
    for (const step of groupSteps) {
      add(steps, step);
      if (isSparse && step.do === 'elect') add(steps, { do: 'write', key: 'x' });
    }
  }
  return steps;
}

/** Appends the step, or merges it with an earlier one that has the same effect. */
function add(steps: Step[], step: Step): void {
  const last = steps.at(-1);
  const isSame = step.do !== 'ask' && JSON.stringify(last) === JSON.stringify(step);
  if (step.do === 'append' && last?.do === 'append' && last.peers === step.peers) {
    steps.splice(-1, 1, { ...step, writes: Math.min(appendedMax, step.writes + last.writes) });
    return;
  }
  if (isSame) return;
  // A deposed leader keeps resending entries until it learns of its successor. So between two elections, keep
  // only one delayed append (step `late`) and one duplicate append (step `repeat`).
  if (step.do === 'late' || step.do === 'repeat') {
    const since = steps.findLastIndex((each) => each.do === 'lead' || each.do === 'elect');
    const before = steps.findLastIndex((each) => each.do === step.do);
    if (before > since && reachesEnd(step) && !reachesEnd(steps[before])) return;
    if (before > since) steps.splice(before, 1);
  }
  if (step.do === 'connect' && last?.do === 'connect') steps.pop();
  if (step.do === 'write' || step.do === 'read') {
    const since = steps.findLastIndex((each) => !['write', 'read', 'retry'].includes(each.do)) + 1;
    if (steps.slice(since).filter((each) => each.do === step.do).length >= requestsMax) return;
  }
  steps.push(step);
}

/**
 * Returns whether the step resends entries up to the very end of the log. A faulty node deletes the entries
 * that follow a duplicate append, so such a step cannot expose that bug.
 */
function reachesEnd(step: Step | undefined): boolean {
  return step?.do === 'repeat' && step.count === step.back;
}

/** Yields the steps for the node's restarts and for changes of its links. */
function* faultSteps(
  history: readonly HistoryEvent[],
  { node, nameOf }: NodeMapping,
  others: readonly NodeId[],
): Iterable<StepGroup> {
  /**
   * For each active fault, the peers that it makes unreachable. The key is the plan step that injected the
   * fault.
   */
  const unreachableByFault = new Map<string, readonly NodeId[]>();
  let isPowerCut = false;
  let connected = others.map(nameOf).join();
  for (const event of history) {
    const { time: atNs } = event;
    if (event.process === 'nemesis') {
      const { stage, fault, nodes, rules, step } = event.value;
      if (stage === 'in-force') {
        const isDown = ['kill', 'pause', 'power-cut'].includes(fault.kind);
        const cut = rules
          .filter(({ effect }) => blockingEffects.has(effect.kind))
          .flatMap(({ flow: { from, to } }) => (from === node ? [to] : to === node ? [from] : []));
        unreachableByFault.set(step, [...cut, ...(isDown ? nodes : [])]);
        if (nodes.includes(node)) isPowerCut = fault.kind === 'power-cut';
      } else if (!unreachableByFault.delete(step)) continue;
      const unreached = new Set([...unreachableByFault.values()].flat());
      const to = others.filter((peer) => !unreached.has(peer)).flatMap((peer) => nameOf(peer) ?? []);
      // Most faults do not change the links of this node.
      if (to.join() !== connected) yield { atNs, steps: [{ do: 'connect', to }] };
      connected = to.join();
    }
    if (event.process !== 'observer' || event.f !== 'life' || event.node !== node) continue;
    if (event.value.state !== 'up' || event.value.life === 1) continue;
    yield { atNs, steps: isPowerCut ? powerCut : [{ do: 'restart' }] };
  }
}

/**
 * The steps that stand for a power cut in the run. The disk stalls, and the node receives an append and a
 * vote request. A faulty node responds to both without having written anything to disk. Then the power is
 * cut.
 */
const powerCut: readonly Step[] = [
  { do: 'stall' },
  { do: 'append', writes: 1, peers: 'one' },
  { do: 'ask', peer: 'n3' },
  { do: 'restart', power: true },
];

/** Writes that no follower can acknowledge, so that a correct node does not report success. */
const partitionedWrites: readonly Step[] = [{ do: 'connect', to: [] }, ...twoWrites];

/**
 * Returns steps that provoke a stale read. In the run, the node may have been behind only briefly. These
 * steps partition the node instead, so that the result does not depend on timing.
 */
const staleRead = (key: 'x' | 'y'): readonly Step[] => [
  { do: 'connect', to: [] },
  { do: 'append', writes: 2, peers: 'all' },
  { do: 'read', key },
];

function* requestSteps({ facts, proof }: FailedRun, node: NodeId, isSparse: boolean): Iterable<StepGroup> {
  for (const event of facts.history.filter((line) => line.process === 'operator'))
    if (event.f === 'take-snapshot' && event.type === 'invoke' && event.node === node)
      yield { atNs: event.time, steps: [{ do: 'snapshot' }] };
  const isProof = ({ invoke }: Operation): boolean => proof.has(invoke.index);
  const keys = new Set(facts.operations.filter(isProof).map(({ key }) => key));
  for (const operation of facts.operations) {
    const { f, completion, outcome, invoke, startNs: atNs } = operation;
    if (outcome === 'fail' || (isSparse && !isProof(operation))) continue;
    const attempts = completion?.attempts ?? [];
    if (![invoke, ...attempts, completion].some((each) => each?.node === node)) continue;
    const key = keys.size === 0 || keys.has(operation.key) ? 'x' : 'y';
    if (f === 'read') yield { atNs, steps: isSparse ? staleRead(key) : [{ do: 'read', key }] };
    else yield { atNs, steps: attempts.length > 1 ? retriedWrite(key) : [{ do: 'write', key }] };
  }
}

/**
 * Returns steps that retry writes: one immediately, and one after a later write. If the node applies that
 * second retry again, the final read returns the older value.
 */
function retriedWrite(key: 'x' | 'y'): readonly Step[] {
  return [
    { do: 'write', key, client: 2 },
    { do: 'retry', back: 0 },
    { do: 'write', key },
    { do: 'write', key },
    { do: 'retry', back: 1 },
    { do: 'read', key },
  ];
}

/**
 * Converts the messages, faults and client requests that one node saw in a failed run into scenario steps.
 */
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import type { Operation } from '../../formats/history/operations.ts';
import { harnessNodes } from '../harness/settings.ts';
import type { FailedRun } from './failed-run.ts';
import { stepsOfMessages, twoWrites, type NodeMapping, type StepGroup } from './steps-of-messages.ts';
import type { ReproducerStep } from '../steps/steps.ts';
import { killsNodes, pausesNodes } from '../../formats/plan/plan.ts';

/**
 * Steps up to 50 ms after the violation are included, because the recorded time of a violation is not exact.
 */
const slackNs = 5e7;
/**
 * Of consecutive client requests, only this many reads and this many writes become steps. More would only
 * slow down the replay.
 */
const requestsMax = 2;
const appendedMax = 8;
/** The names of the fake peers. */
const peerNames = harnessNodes.slice(1);
const blockingEffects = new Set(['close', 'black-hole', 'hold']);

/**
 * Converts what `node` experienced in the run into steps.
 * @param isSparse if true, omits the client requests that are not part of the evidence for the failure, and
 * adds one write after each election
 */
export function stepsOfRun(node: NodeId, run: FailedRun, isSparse = false): readonly ReproducerStep[] {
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
  const steps: ReproducerStep[] = [];
  for (const { atNs, steps: groupSteps } of groups.toSorted((a, b) => a.atNs - b.atNs)) {
    if (atNs > run.untilNs + slackNs) break;
    for (const step of groupSteps) {
      add(steps, step);
      if (isSparse && step.do === 'elect') add(steps, { do: 'write', key: 'x' });
    }
  }
  return steps;
}

/** Appends `step` to `steps`. If an earlier step has the same effect, the two are merged into one. */
function add(steps: ReproducerStep[], step: ReproducerStep): void {
  const last = steps.at(-1);
  const isSame = step.do !== 'ask' && JSON.stringify(last) === JSON.stringify(step);
  if (step.do === 'append' && last?.do === 'append' && last.peers === step.peers) {
    steps.splice(-1, 1, { ...step, writes: Math.min(appendedMax, step.writes + last.writes) });
    return;
  }
  if (isSame) return;
  // Between two elections, keep only one delayed append (step `late`) and one duplicate append (step
  // `repeat`). A run can have many, because a deposed leader resends entries until it learns of its
  // successor.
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
 * Returns whether the step resends entries up to the very end of the log. Some faulty nodes truncate their
 * log after a duplicate AppendEntries. A step that reaches the end leaves nothing to truncate, so it cannot
 * expose that bug.
 */
function reachesEnd(step: ReproducerStep | undefined): boolean {
  return step?.do === 'repeat' && step.count === step.back;
}

/**
 * Yields a step each time the node restarts, and each time a fault changes which peers the node can reach.
 */
function* faultSteps(
  history: readonly HistoryEvent[],
  { node, nameOf }: NodeMapping,
  others: readonly NodeId[],
): Iterable<StepGroup> {
  /**
   * For each active fault, the peers that the node cannot reach because of the fault. The key is the plan
   * step that injected the fault.
   */
  const unreachableByFault = new Map<string, readonly NodeId[]>();
  let isPowerCut = false;
  let connected = others.map(nameOf).join();
  for (const event of history) {
    const { time: atNs } = event;
    if (event.process === 'nemesis') {
      const { stage, fault, nodes, rules, step } = event.value;
      if (stage === 'in-force') {
        const isDown = killsNodes(fault) || pausesNodes(fault);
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
 * A power cut in the run is converted into these steps. First the disk stalls, and the node receives an
 * AppendEntries and a vote request. A faulty node responds to both before its state is on disk. Finally the
 * power is cut.
 */
const powerCut: readonly ReproducerStep[] = [
  { do: 'stall' },
  { do: 'append', writes: 1, peers: 'one' },
  { do: 'ask', peer: 'n3' },
  { do: 'restart', power: true },
];

/**
 * Isolates the node and sends it two writes. No follower receives them, so the node must not report success.
 */
const partitionedWrites: readonly ReproducerStep[] = [{ do: 'connect', to: [] }, ...twoWrites];

/**
 * Returns steps that provoke a stale read: the node is partitioned, misses two writes, and receives a read.
 * The partition ensures that the node is behind, even if in the original run it was behind only briefly.
 */
const staleRead = (key: 'x' | 'y'): readonly ReproducerStep[] => [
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
 * Returns steps that retry two writes. The first write is retried immediately. The second is retried after a
 * newer write to the same key. If the node wrongly applies the second retry, the final read returns the older
 * value.
 */
function retriedWrite(key: 'x' | 'y'): readonly ReproducerStep[] {
  return [
    { do: 'write', key, client: 2 },
    { do: 'retry', back: 0 },
    { do: 'write', key },
    { do: 'write', key },
    { do: 'retry', back: 1 },
    { do: 'read', key },
  ];
}

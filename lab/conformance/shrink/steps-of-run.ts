/** What one node of a cluster went through in a failed run, as steps of a small test. */
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import type { Operation } from '../../formats/history/operations.ts';
import { harnessNodes } from '../harness/settings.ts';
import type { FailedRun } from './failed-run.ts';
import { heardSteps, twoWrites, type Cast, type StepGroup } from './steps-of-messages.ts';
import type { Step } from '../steps/steps.ts';

/** The mistake may show a moment before its consequence is noted. */
const slackNs = 5e7;
/** So many requests between two other steps tell enough. */
const requestsMax = 2;
const appendedMax = 8;
/** The others in a small test. */
const names = harnessNodes.slice(1);
const severing = new Set(['close', 'black-hole', 'hold']);

/** @param isThin leaves out requests that prove nothing; each leadership of the node then has one write */
export function stepsOfRun(node: NodeId, run: FailedRun, isThin = false): readonly Step[] {
  const { voters } = run.facts.plan;
  const spares = new Set(run.exchanges.map(({ to }) => to).filter((name) => !voters.includes(name)));
  const others = [...voters, ...spares].filter((other) => other !== node).slice(0, names.length);
  const nameOf = (peer: NodeId): string | undefined => names[others.indexOf(peer)];
  const cast: Cast = { node, peers: names.slice(0, voters.length - 1), nameOf };
  const moments = [
    ...heardSteps(run.exchanges, cast),
    ...faultSteps(run.facts.history, cast, others),
    ...requestSteps(run, node, isThin),
    ...(run.rule === 'answered-when-committed' ? [{ atNs: run.untilNs, steps: unheardWrites }] : []),
  ];
  const steps: Step[] = [];
  for (const { atNs, steps: made } of moments.toSorted((one, other) => one.atNs - other.atNs)) {
    if (atNs > run.untilNs + slackNs) break;
    for (const step of made) {
      add(steps, step);
      if (isThin && step.do === 'elect') add(steps, { do: 'write', key: 'x' });
    }
  }
  return steps;
}

/** Joins what says the same twice. */
function add(steps: Step[], step: Step): void {
  const last = steps.at(-1);
  const isSame = step.do !== 'ask' && JSON.stringify(last) === JSON.stringify(step);
  if (step.do === 'append' && last?.do === 'append' && last.peers === step.peers) {
    steps.splice(-1, 1, { ...step, writes: Math.min(appendedMax, step.writes + last.writes) });
    return;
  }
  if (isSame) return;
  // A leader that does not know its successor sends on and on, and the last time says most.
  if (step.do === 'late' || step.do === 'repeat') {
    const since = steps.findLastIndex((one) => one.do === 'lead' || one.do === 'elect');
    const before = steps.findLastIndex((one) => one.do === step.do);
    if (before > since && reachesEnd(step) && !reachesEnd(steps[before])) return;
    if (before > since) steps.splice(before, 1);
  }
  if (step.do === 'connect' && last?.do === 'connect') steps.pop();
  if (step.do === 'write' || step.do === 'read') {
    const since = steps.findLastIndex((one) => !['write', 'read', 'retry'].includes(one.do)) + 1;
    if (steps.slice(since).filter((one) => one.do === step.do).length >= requestsMax) return;
  }
  steps.push(step);
}

/** A repeated append with the last entry of the log can delete none. */
function reachesEnd(step: Step | undefined): boolean {
  return step?.do === 'repeat' && step.count === step.back;
}

/** Restarts of the node, and its links. */
function* faultSteps(
  history: readonly HistoryEvent[],
  { node, nameOf }: Cast,
  others: readonly NodeId[],
): Iterable<StepGroup> {
  /** By step of the plan, the peers that cannot be reached. */
  const lost = new Map<string, readonly NodeId[]>();
  let losesPower = false;
  let connected = others.map(nameOf).join();
  for (const event of history) {
    const { time: atNs } = event;
    if (event.process === 'nemesis') {
      const { stage, fault, nodes, rules, step } = event.value;
      if (stage === 'in-force') {
        const isDown = ['kill', 'pause', 'power-cut'].includes(fault.kind);
        const cut = rules
          .filter(({ effect }) => severing.has(effect.kind))
          .flatMap(({ flow: { from, to } }) => (from === node ? [to] : to === node ? [from] : []));
        lost.set(step, [...cut, ...(isDown ? nodes : [])]);
        if (nodes.includes(node)) losesPower = fault.kind === 'power-cut';
      } else if (!lost.delete(step)) continue;
      const unreached = new Set([...lost.values()].flat());
      const to = others.filter((peer) => !unreached.has(peer)).flatMap((peer) => nameOf(peer) ?? []);
      // Most faults leave the links of the node as they were.
      if (to.join() !== connected) yield { atNs, steps: [{ do: 'connect', to }] };
      connected = to.join();
    }
    if (event.process !== 'observer' || event.f !== 'life' || event.node !== node) continue;
    if (event.value.state !== 'up' || event.value.life === 1) continue;
    yield { atNs, steps: losesPower ? powerCut : [{ do: 'restart' }] };
  }
}

/** The last words of the node before its power failed may not have been on its disk. */
const powerCut: readonly Step[] = [
  { do: 'stall' },
  { do: 'append', writes: 1, peers: 'one' },
  { do: 'ask', peer: 'n3' },
  { do: 'restart', power: true },
];

/** Of these nobody can have acknowledged anything. */
const unheardWrites: readonly Step[] = [{ do: 'connect', to: [] }, ...twoWrites];

/** In a run the newest write may miss the node by a moment, and here by as long as it takes. */
const overtaken = (key: 'x' | 'y'): readonly Step[] => [
  { do: 'connect', to: [] },
  { do: 'append', writes: 2, peers: 'all' },
  { do: 'read', key },
];

function* requestSteps({ facts, proof }: FailedRun, node: NodeId, isThin: boolean): Iterable<StepGroup> {
  for (const event of facts.history.filter((line) => line.process === 'operator'))
    if (event.f === 'take-snapshot' && event.type === 'invoke' && event.node === node)
      yield { atNs: event.time, steps: [{ do: 'snapshot' }] };
  const isProof = ({ invoke }: Operation): boolean => proof.has(invoke.index);
  const keys = new Set(facts.operations.filter(isProof).map(({ key }) => key));
  for (const operation of facts.operations) {
    const { f, completion, outcome, invoke, startNs: atNs } = operation;
    if (outcome === 'fail' || (isThin && !isProof(operation))) continue;
    const attempts = completion?.attempts ?? [];
    if (![invoke, ...attempts, completion].some((one) => one?.node === node)) continue;
    const key = keys.size === 0 || keys.has(operation.key) ? 'x' : 'y';
    if (f === 'read') yield { atNs, steps: isThin ? overtaken(key) : [{ do: 'read', key }] };
    else yield { atNs, steps: attempts.length > 1 ? sentAgain(key) : [{ do: 'write', key }] };
  }
}

/** A request that comes again may do harm when others came between. */
function sentAgain(key: 'x' | 'y'): readonly Step[] {
  return [
    { do: 'write', key, client: 2 },
    { do: 'retry', back: 0 },
    { do: 'write', key },
    { do: 'write', key },
    { do: 'retry', back: 1 },
    { do: 'read', key },
  ];
}

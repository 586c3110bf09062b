/** Lists what the lab did to a cluster. A fault and its end are one item, so that no story can omit a heal. */
import {
  type CrashKind,
  changeOutcome,
  changeText,
  completeFrom,
  crashText,
  cutLabel,
  faultText,
  isolationText,
  labelOf,
  untilText,
  upAgain,
} from './fault-text.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { FaultKind } from '../../scenario/fault.ts';
import { certainMembers, isSameMembership } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { type Period, type Span, cutsBy, mergePeriods } from '../../check/facts/periods.ts';
import { timeOf, type Text } from './text.ts';
import { faultTraits, killsNodes } from '../../scenario/fault-traits.ts';

export interface InjectedFault extends Span {
  readonly kind: FaultKind;
  readonly nodes: readonly NodeId[];
  /** The nodes at either end of the links that it affects. */
  readonly peers?: readonly NodeId[];
  /** When it had been injected completely, if that took time. */
  readonly activeNs?: number;
  /** A few words for the lanes of `nodes` in the diagram. By default, the sentence. */
  readonly label?: Text | undefined;
  /** A sentence without its full stop. */
  readonly begins: Text;
  /** The clause that says when the fault ended. Without one, it took no time. */
  readonly ends?: Text | undefined;
}

/** The lab takes up to this long to kill or to start several nodes at once. */
const togetherNs = 3e8;
/** If an injection takes longer, other events may fall into it, so its sentence gives both times. */
const slowInjectionNs = 1e8;

/**
 * Returns the faults in the order in which they began.
 * @param barriers the times of a story's other events. Crashes on both sides of one stay separate.
 */
export function faultsIn(facts: Facts, barriers: readonly number[]): InjectedFault[] {
  return [
    ...merged(downtimesIn(facts), barriers).map(({ how, ...downtime }): InjectedFault => ({
      ...downtime,
      kind: 'kill',
      begins: crashText(how, downtime.nodes),
      label: labelOf(how),
      ends: upAgain(downtime.nodes, downtime.toNs),
    })),
    ...distinct(nemesisFaults(facts)),
    ...membershipChanges(facts),
    ...finalIsolations(facts),
  ].toSorted((a, b) => a.fromNs - b.fromNs);
}

/** Two lines of a scenario may inject the same fault at once. */
function distinct(faults: readonly InjectedFault[]): InjectedFault[] {
  const keyOf = ({ fromNs, begins, ends }: InjectedFault): string =>
    `${timeOf(fromNs)} ${begins.en}${ends?.en}`;
  return [...Map.groupBy(faults, keyOf).values()].flatMap((same) => same.slice(0, 1));
}

interface Downtime extends Span {
  readonly nodes: readonly NodeId[];
  readonly how: CrashKind;
}

/**
 * Downtimes come from the nodes' incarnations, because the simulator also crashes nodes without a nemesis.
 */
function downtimesIn(facts: Facts): Downtime[] {
  const { periods, history } = facts;
  return periods.flatMap((now, at) => {
    const before = periods[at - 1];
    if (before === undefined || [undefined, 'start', 'stop'].includes(now.phase)) return [];
    // The exit of a damaged node takes effect with the `life` event after it.
    const isOwnExit =
      history[before.endIndex]?.f !== 'life' || history[before.endIndex - 1]?.f === 'stays-down';
    const nodes = [...now.down.difference(before.down)].filter(
      (node) => isOwnExit || hasRun(node, now.fromNs, facts),
    );
    return nodes.map((node): Downtime => ({
      nodes: [node],
      how: isOwnExit ? 'exit' : crashOf(node, now),
      fromNs: now.fromNs,
      toNs: periods.slice(at).find(({ down }) => !down.has(node))?.fromNs ?? Infinity,
    }));
  });
}

/** A store's spare may be started only by its addition, although the history shows it as up from the beginning. */
function hasRun(node: NodeId, atNs: number, { periods, guarantees, polls, partialPolls }: Facts): boolean {
  return (
    guarantees.runsAsNonMember ||
    periods.some(({ fromNs, possible }) => fromNs <= atNs && certainMembers(possible).includes(node)) ||
    [polls, partialPolls].some((all) => all.some((poll) => poll.node === node && poll.answeredNs <= atNs))
  );
}

/** The history records a power cut and a kill alike. */
function crashOf(node: NodeId, { faults }: Period): CrashKind {
  const own = [...faults.values()].filter(({ nodes }) => nodes.includes(node));
  if (own.some(({ fault }) => fault.kind === 'failing-disk')) return 'power-cut';
  const fault = own.findLast((each) => killsNodes(each.fault))?.fault;
  if (fault?.kind === 'power-cut' || fault?.kind === 'maintenance-kill') return fault.kind;
  return fault?.kind === 'kill' && fault.graceful === true ? 'stop' : 'kill';
}

/** Joins the nodes that went down together, and came back together. */
function merged(downtimes: readonly Downtime[], barriers: readonly number[]): Downtime[] {
  const coincide = (a: number, b: number, between: readonly number[]): boolean =>
    a === b ||
    (Math.abs(a - b) < togetherNs && !between.some((ns) => Math.min(a, b) <= ns && ns <= Math.max(a, b)));
  const withCrashes = [...barriers, ...downtimes.map(({ fromNs }) => fromNs)];
  const groups: Downtime[][] = [];
  for (const next of downtimes) {
    const fits = ({ how, fromNs, toNs }: Downtime): boolean =>
      how === next.how &&
      next.fromNs < toNs &&
      coincide(fromNs, next.fromNs, barriers) &&
      coincide(toNs, next.toNs, withCrashes);
    const group = groups.find((members) => members.every(fits));
    if (group === undefined) groups.push([next]);
    else group.push(next);
  }
  return groups.map((group) =>
    group.reduce((all, next) => ({
      ...next,
      nodes: [...all.nodes, ...next.nodes].toSorted(),
      toNs: Math.max(all.toNs, next.toNs),
    })),
  );
}

/** A partition that moves is active several times, each time with other rules. */
function nemesisFaults(facts: Facts): InjectedFault[] {
  const events = facts.history.filter((event) => event.process === 'nemesis');
  const byStep = Map.groupBy(events, ({ value }) => value.step);
  return facts.steps.flatMap(({ step, fault: { kind }, times: [beginsNs] }) =>
    (byStep.get(step) ?? []).flatMap(({ time, value }, at, own): InjectedFault | [] => {
      if (value.stage !== 'in-force') return [];
      const present = nodesAt(time, facts);
      const begins = faultText(value, present);
      if (begins === undefined) return [];
      const ends = new Set(value.rules.flatMap(({ flow }) => [flow.from, flow.to]));
      const peers = present.filter((node) => ends.has(node));
      const nodes = value.nodes.filter((node) => hasRun(node, time, facts));
      const cuts = cutsBy([value]).filter(({ from, to }) => peers.includes(from) && peers.includes(to));
      const common = { kind, nodes, peers, begins, label: labelOf(kind) ?? cutLabel(nodes, cuts) };
      // A request is complete when it is recorded as active.
      if (faultTraits[kind].ending === 'instant') return { ...common, fromNs: beginsNs, toNs: time };
      // A fault can have an effect from the start of its injection until the end of its heal.
      const [before, next, afterNext] = [own[at - 1], own[at + 1], own[at + 2]];
      const fromNs = before?.value.stage === 'begins' ? before.time : time;
      const isHealed = next?.value.stage === 'ends' && faultTraits[kind].ending === 'heal';
      const toNs = (isHealed ? (afterNext ?? next) : next)?.time ?? Infinity;
      const isSlow = time - fromNs > slowInjectionNs;
      return {
        ...common,
        ...(isSlow && { begins: completeFrom(begins, time) }),
        ...{ fromNs, activeNs: time, toNs, ends: untilText(toNs) },
      };
    }),
  );
}

/** Leaves out spare nodes. The lab may also have stopped a removed node, which the history still shows as running. */
function nodesAt(atNs: number, { periods, plan, guarantees }: Facts): readonly NodeId[] {
  const now = periods.findLast(({ fromNs }) => fromNs <= atNs);
  const members = now?.possible.flatMap(({ voters, learners }) => [...voters, ...learners]) ?? [];
  return plan.nodes.filter(
    (id) => members.includes(id) || (guarantees.runsAsNonMember && now?.up.has(id) === true),
  );
}

/** A change that was rejected did nothing, and the repeated requests for one change are one item. */
function membershipChanges({ history, periods }: Facts): InjectedFault[] {
  const events = history.filter((event) => event.f === 'change-membership');
  const requests = [...Map.groupBy(events, ({ value }) => value.request).values()];
  const accepted = requests.filter((request) => request.at(-1)?.type !== 'fail').flat();
  const changes = Map.groupBy(accepted, ({ value: { onTopOf, to } }) => JSON.stringify([onTopOf, to]));
  return [...changes.values()].flatMap(([first, ...rest]) => {
    if (first === undefined) return [];
    const success = rest.find(({ type }) => type === 'ok');
    const { to } = first.value;
    // A change of unknown outcome is pending until the configuration is certain again, or it has been overtaken.
    const settled = periods.find(
      ({ fromNs, possible }) =>
        fromNs >= (rest.at(-1) ?? first).time &&
        (possible.length === 1 || !possible.some((one) => isSameMembership(one, to))),
    );
    return {
      kind: 'membership',
      nodes: [],
      fromNs: first.time,
      toNs: success?.time ?? settled?.fromNs ?? Infinity,
      begins: changeText(to, success !== undefined),
      ends: success && changeOutcome(success.time),
    };
  });
}

function finalIsolations({ periods }: Facts): InjectedFault[] {
  return mergePeriods(
    periods,
    ({ cutOff }) => (cutOff.size === 0 ? undefined : { nodes: [...cutOff].toSorted() }),
    (before, now) => before.nodes.join() === now.nodes.join(),
  ).map(({ nodes, fromNs, toNs, endIndex }) => ({
    kind: 'partition',
    nodes,
    fromNs,
    toNs: endIndex === Infinity ? Infinity : toNs,
    begins: isolationText(nodes),
    label: labelOf('isolation'),
    ends: untilText(toNs),
  }));
}

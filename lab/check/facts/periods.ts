/** Splits a run into periods in which the running nodes, active faults and configurations are constant. */
import { Configurations } from '../../formats/history/configurations.ts';
import type {
  HistoryEvent,
  LinkRule,
  Membership,
  NemesisEvent,
  NodeId,
  Phase,
} from '../../formats/history/history.ts';
import { pausesNodes, impairsNodes, type Plan } from '../../formats/plan/plan.ts';

export interface Span {
  readonly fromNs: number;
  readonly toNs: number;
}

export interface Conditions {
  readonly phase: Phase | undefined;
  /**
   * The latest nemesis event of each active fault, keyed by the name of its plan step. Steps that impair no
   * node, such as membership changes, are omitted.
   */
  readonly faults: ReadonlyMap<string, NemesisEvent['value']>;
  /** The nodes that were definitely running. */
  readonly up: ReadonlySet<NodeId>;
  /** The nodes that had been started, but were no longer running or had failed to start. */
  readonly down: ReadonlySet<NodeId>;
  /** The nodes that the lab may have started, although the history does not show them as up yet. */
  readonly starting: ReadonlySet<NodeId>;
  /** The nodes that were paused with SIGSTOP, and had not been resumed or restarted yet. */
  readonly paused: ReadonlySet<NodeId>;
  /** The nodes whose files the lab had damaged. They are exempt from all liveness checks. */
  readonly damaged: ReadonlySet<NodeId>;
  /** The nodes that had sent no bytes to any peer since the start of the run. */
  readonly silent: ReadonlySet<NodeId>;
  /** The voters that the lab had isolated from their peers for the reads at the end of the run. */
  readonly cutOff: ReadonlySet<NodeId>;
  /**
   * The IDs of the requests for a membership change or leadership transfer that are still waiting for a
   * response.
   */
  readonly requests: ReadonlySet<number>;
  /** The configurations that may have been in effect. */
  readonly possible: readonly Membership[];
}

export interface Period extends Conditions, Span {
  /** The index of the first history event after the period. */
  readonly endIndex: number;
}

export function initialConditions(possible: readonly Membership[]): Conditions {
  const none: ReadonlySet<never> = new Set();
  return {
    phase: undefined,
    faults: new Map(),
    up: none,
    down: none,
    starting: none,
    paused: none,
    damaged: none,
    silent: none,
    cutOff: none,
    requests: none,
    possible,
  };
}

/** Returns the periods in order. The `endIndex` of the last one is `Infinity`. */
export function periodsOf(plan: Plan, history: readonly HistoryEvent[]): Period[] {
  const configurations = new Configurations(plan.voters);
  const silentUntil = silentNodes(history);
  const silentAfter = (index: number): Set<NodeId> =>
    new Set(plan.nodes.filter((node) => index < (silentUntil.get(node) ?? 0)));
  const periods: Period[] = [];
  let conditions: Conditions = { ...initialConditions(configurations.possible), silent: silentAfter(0) };
  let fromNs = 0;
  for (const event of history) {
    let next = conditionsAfter(conditions, event, plan.nodes);
    if (configurations.take(event)) next = { ...next, possible: configurations.possible };
    if (event.f === 'usage' && [...silentUntil.values()].includes(event.index))
      next = { ...next, silent: silentAfter(event.index) };
    if (next === conditions) continue;
    periods.push({ ...conditions, fromNs, toNs: event.time, endIndex: event.index });
    fromNs = event.time;
    conditions = next;
  }
  return [...periods, { ...conditions, fromNs, toNs: history.at(-1)?.time ?? 0, endIndex: Infinity }];
}

/**
 * Returns, for each node, the history index up to which the node certainly sent nothing to its peers. Nodes
 * that never had a byte count of zero are omitted.
 *
 * A `usage` event reports byte counts that were read at some time after the previous `usage` event. So a
 * count of zero proves silence only up to that previous event.
 */
function silentNodes(history: readonly HistoryEvent[]): ReadonlyMap<NodeId, number> {
  const silentUntil = new Map<NodeId, number>();
  const senders = new Set<NodeId>();
  let countBefore = 0;
  for (const event of history) {
    if (event.f !== 'usage') continue;
    for (const [node, bytes] of Object.entries(event.value.peerBytesSent)) {
      if (bytes > 0) senders.add(node);
      else if (!senders.has(node)) silentUntil.set(node, countBefore);
    }
    countBefore = event.index;
  }
  return silentUntil;
}

/** Returns the conditions after an event, or the same object if the event changes nothing. */
export function conditionsAfter(
  conditions: Conditions,
  event: HistoryEvent,
  nodes: readonly NodeId[],
): Conditions {
  const { up, down, starting, paused, requests } = conditions;
  if (event.process === 'nemesis') return afterStage(conditions, event.value);
  switch (event.f) {
    case 'phase':
      // The heal phase restarts all nodes that are still down, but records no nemesis event for the restarts.
      return {
        ...conditions,
        phase: event.value,
        starting: event.value === 'heal' ? new Set(nodes) : starting,
      };
    case 'life': {
      const { node, value } = event;
      const settled = { starting: without(starting, node), paused: without(paused, node) };
      return value.state === 'up'
        ? { ...conditions, ...settled, up: withItem(up, node), down: without(down, node) }
        : { ...conditions, ...settled, up: without(up, node), down: withItem(down, node) };
    }
    case 'exit':
      return {
        ...conditions,
        up: without(up, event.node),
        starting: without(starting, event.node),
        down: withItem(down, event.node),
      };
    case 'start-failed':
      return { ...conditions, down: withItem(down, event.node) };
    case 'damaged':
      return { ...conditions, damaged: withItem(conditions.damaged, event.node) };
    case 'cut-off':
      return { ...conditions, cutOff: new Set(event.value.cut) };
    case 'change-membership':
    case 'transfer-leadership': {
      const { request } = event.value;
      const open = event.type === 'invoke' ? withItem(requests, request) : without(requests, request);
      return { ...conditions, requests: open };
    }
    default:
      return conditions;
  }
}

function afterStage(conditions: Conditions, value: NemesisEvent['value']): Conditions {
  const { step, stage, fault, nodes } = value;
  if (!impairsNodes(fault)) {
    // Right after this event, a membership step starts the spare nodes that it will add to the cluster. Those
    // nodes may be running before the history shows them as up, so they count as starting.
    if (fault.kind !== 'membership' || stage !== 'begins') return conditions;
    return { ...conditions, starting: conditions.starting.union(new Set(nodes)) };
  }
  const faults = new Map(conditions.faults);
  if (stage === 'over' || stage === 'skipped') faults.delete(step);
  else faults.set(step, value);
  // A skipped `corrupt` restarts its targets after this event.
  if (stage === 'skipped' && fault.kind === 'corrupt')
    return { ...conditions, faults, starting: conditions.starting.union(new Set(nodes)) };
  if (!pausesNodes(fault)) return { ...conditions, faults };
  const targets = new Set(nodes);
  const { paused } = conditions;
  return {
    ...conditions,
    faults,
    paused: stage === 'in-force' ? paused.union(targets) : paused.difference(targets),
  };
}

function withItem<T>(set: ReadonlySet<T>, item: T): ReadonlySet<T> {
  return set.has(item) ? set : new Set([...set, item]);
}

function without<T>(set: ReadonlySet<T>, item: T): ReadonlySet<T> {
  return set.has(item) ? set.difference(new Set([item])) : set;
}

/**
 * Returns the active faults, or undefined while a fault is being injected or healed and its effect is
 * unknown.
 */
export function activeFaultsOf({ faults }: Conditions): readonly NemesisEvent['value'][] | undefined {
  const all = [...faults.values()];
  return all.every(({ stage }) => stage === 'in-force') ? all : undefined;
}

/** Returns the directed links between nodes that these faults block completely. */
export function cutsBy(
  faults: readonly { readonly rules: readonly LinkRule[] }[],
): readonly LinkRule['flow'][] {
  return faults
    .flatMap(({ rules }) => rules)
    .filter((rule) => isCut(rule) && rule.flow.from !== 'clients' && rule.flow.to !== 'clients')
    .map(({ flow }) => flow);
}

/** Returns whether the rule blocks all traffic on its link, rather than only degrading it. */
export function isCut({ effect: { kind } }: LinkRule): boolean {
  return kind === 'close' || kind === 'black-hole' || kind === 'hold';
}

type Interval = Pick<Period, 'fromNs' | 'toNs' | 'endIndex'>;

/**
 * Maps each period with `of`, drops the periods that map to undefined, and merges adjacent ones into
 * intervals. Each interval keeps the value of its first period.
 * @param isSame compares the values of adjacent periods, which are merged only if it returns true
 */
export function mergePeriods<S extends object>(
  periods: readonly Period[],
  of: (period: Period) => S | undefined,
  isSame: (before: S, now: S) => boolean = () => true,
): (S & Interval)[] {
  const found: (S & Interval)[] = [];
  let isOpen = false;
  for (const period of periods) {
    const { fromNs, toNs, endIndex } = period;
    const now = of(period);
    const last = found.at(-1);
    if (now !== undefined && isOpen && last !== undefined && isSame(last, now))
      found[found.length - 1] = { ...last, toNs, endIndex };
    else if (now !== undefined) found.push({ ...now, fromNs, toNs, endIndex });
    isOpen = now !== undefined;
  }
  return found;
}

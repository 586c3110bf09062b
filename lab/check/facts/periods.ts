/** The conditions of a run from one change to the next: running nodes, faults, configurations. */
import { Configurations } from '../../formats/history/configurations.ts';
import type {
  HistoryEvent,
  LinkRule,
  Membership,
  NemesisEvent,
  NodeId,
  Phase,
} from '../../formats/history/history.ts';
import { disturbs, type Plan } from '../../formats/plan/plan.ts';

export interface Span {
  readonly fromNs: number;
  readonly toNs: number;
}

interface Conditions {
  readonly phase: Phase | undefined;
  /** By step, the last line of each fault in force, but for those that take nothing from the nodes. */
  readonly faults: ReadonlyMap<string, NemesisEvent['value']>;
  /** Nodes that certainly ran. */
  readonly up: ReadonlySet<NodeId>;
  /** Nodes that were started, and ran no longer or did not come up. */
  readonly down: ReadonlySet<NodeId>;
  /** Nodes that the lab may have started, although no line says so yet. */
  readonly starting: ReadonlySet<NodeId>;
  /** Nodes that were paused and neither resumed nor restarted since, whichever of several steps did that. */
  readonly paused: ReadonlySet<NodeId>;
  /** Nodes that had not sent one byte to another node since the run began. */
  readonly silent: ReadonlySet<NodeId>;
  /** Whether a voter was cut off for the final reads. */
  readonly isCutOff: boolean;
  /** The lab's requests as the cluster's operator that had no answer yet. */
  readonly requests: ReadonlySet<number>;
  /** Configurations that may have been in force. */
  readonly possible: readonly Membership[];
}

export interface Period extends Conditions, Span {
  /** The first line of the history that is no longer part of it. */
  readonly endIndex: number;
}

/** In order; the last one has no last line. */
export function periodsOf(plan: Plan, history: readonly HistoryEvent[]): Period[] {
  const configurations = new Configurations(plan.voters);
  const silentUntil = silentNodes(history);
  const silentAfter = (index: number): Set<NodeId> =>
    new Set(plan.nodes.filter((node) => index < (silentUntil.get(node) ?? 0)));
  const periods: Period[] = [];
  const none: ReadonlySet<never> = new Set();
  let conditions: Conditions = {
    phase: undefined,
    faults: new Map(),
    up: none,
    down: none,
    starting: none,
    paused: none,
    silent: silentAfter(0),
    isCutOff: false,
    requests: none,
    possible: configurations.possible,
  };
  let fromNs = 0;
  for (const event of history) {
    let next = after(conditions, event, plan.nodes);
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
 * The nodes that were counted as having sent no byte to another node, each with the line of the history up to
 * which that is certain: bytes are counted some time before the line that tells them is written, but never
 * before the line of the count before.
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

/** The conditions after an event: the same object if it changed none. */
function after(conditions: Conditions, event: HistoryEvent, nodes: readonly NodeId[]): Conditions {
  const { up, down, starting, paused, requests } = conditions;
  if (event.process === 'nemesis') return afterStage(conditions, event.value);
  switch (event.f) {
    case 'phase':
      // Nodes that are down still when the lab heals are started then, without a step that says so.
      return {
        ...conditions,
        phase: event.value,
        starting: event.value === 'heal' ? new Set(nodes) : starting,
      };
    case 'life': {
      const { node, value } = event;
      const settled = { starting: without(starting, node), paused: without(paused, node) };
      return value.state === 'up'
        ? { ...conditions, ...settled, up: having(up, node), down: without(down, node) }
        : { ...conditions, ...settled, up: without(up, node), down: having(down, node) };
    }
    case 'exit':
      return {
        ...conditions,
        up: without(up, event.node),
        starting: without(starting, event.node),
        down: having(down, event.node),
      };
    case 'start-failed':
      return { ...conditions, down: having(down, event.node) };
    case 'cut-off':
      return { ...conditions, isCutOff: event.value.cut.length > 0 };
    case 'change-membership':
    case 'transfer-leadership': {
      const { request } = event.value;
      const open = event.type === 'invoke' ? having(requests, request) : without(requests, request);
      return { ...conditions, requests: open };
    }
    default:
      return conditions;
  }
}

function afterStage(conditions: Conditions, value: NemesisEvent['value']): Conditions {
  const { step, stage, fault, nodes } = value;
  if (!disturbs(fault)) {
    // A spare that a change brings in is started after this line, and runs before its first answer.
    if (fault.kind !== 'membership' || stage !== 'begins') return conditions;
    return { ...conditions, starting: conditions.starting.union(new Set(nodes)) };
  }
  const faults = new Map(conditions.faults);
  if (stage === 'over' || stage === 'skipped') faults.delete(step);
  else faults.set(step, value);
  if (fault.kind !== 'pause') return { ...conditions, faults };
  const struck = new Set(nodes);
  const { paused } = conditions;
  return {
    ...conditions,
    faults,
    paused: stage === 'in-force' ? paused.union(struck) : paused.difference(struck),
  };
}

function having<T>(set: ReadonlySet<T>, item: T): ReadonlySet<T> {
  return set.has(item) ? set : new Set([...set, item]);
}

function without<T>(set: ReadonlySet<T>, item: T): ReadonlySet<T> {
  return set.has(item) ? set.difference(new Set([item])) : set;
}

/** The faults in force; undefined while one is put in force or lifted, since nothing is certain then. */
export function faultsInForce({ faults }: Conditions): readonly NemesisEvent['value'][] | undefined {
  const all = [...faults.values()];
  return all.every(({ stage }) => stage === 'in-force') ? all : undefined;
}

/** The ways between nodes on which these faults let nothing through. */
export function cutsBy(faults: readonly NemesisEvent['value'][]): readonly LinkRule['flow'][] {
  return faults
    .flatMap(({ rules }) => rules)
    .filter((rule) => isCut(rule) && rule.flow.from !== 'clients' && rule.flow.to !== 'clients')
    .map(({ flow }) => flow);
}

/** Whether nothing comes through. */
export function isCut({ effect: { kind } }: LinkRule): boolean {
  return kind === 'close' || kind === 'black-hole' || kind === 'hold';
}

type Stretch = Pick<Period, 'fromNs' | 'toNs' | 'endIndex'>;

/**
 * Joins successive periods as long as `of` returns something, and keeps its result for the first one.
 * @param isSame returns false if a new stretch begins although `of` goes on
 */
export function stretches<S extends object>(
  periods: readonly Period[],
  of: (period: Period) => S | undefined,
  isSame: (before: S, now: S) => boolean = () => true,
): (S & Stretch)[] {
  const found: (S & Stretch)[] = [];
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

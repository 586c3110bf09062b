/**
 * What the rest of the lab needs to know about each kind of fault. Code that treats several kinds alike reads this
 * table, and keeps no list of its own.
 */
import { faultKinds, stallMsMax, type Fault, type FaultKind } from './fault.ts';

export interface FaultTraits {
  /**
   * What the fault acts on. `disks` needs the lab's fault-injecting disks. `requests` are administrative requests
   * and changes of the client load, which do not impair the nodes.
   */
  readonly affects: 'peer-links' | 'client-links' | 'processes' | 'disks' | 'requests';
  /** The state of the targets while the fault is active. A `blocked` node runs, but may wait for its disk. */
  readonly targets: 'running' | 'partitioned' | 'blocked' | 'paused' | 'killed';
  /** How the fault ends. An `instant` one leaves nothing to heal. */
  readonly ending: 'heal' | 'restart' | 'instant';
  /** The size of the smallest cluster in which the fault is meaningful. */
  readonly nodesMin: 1 | 2 | 3;
  /** The optional feature that the nodes must list. */
  readonly feature: 'membership' | 'rpc' | 'snapshot' | 'transfer' | null;
  /** Whether `--nemesis all` includes the kind. It then needs a move in `generate/alphabet.ts`. */
  readonly isGenerated: boolean;
  /**
   * How the fault is simulated for a raft.go, whose network carries whole messages and whose disk is the lab's
   * persister. The search uses `approximate` faults too, but a given plan with one runs in real time.
   */
  readonly simulation: 'exact' | 'approximate' | 'none';
  /** The longest duration of the fault, if it has a limit of its own. */
  readonly forMsMax?: number;
}

// prettier-ignore
const table = {
  partition:       { affects: 'peer-links',   targets: 'partitioned', ending: 'heal',    nodesMin: 2, feature: null,         isGenerated: true,  simulation: 'exact' },
  latency:         { affects: 'peer-links',   targets: 'running',     ending: 'heal',    nodesMin: 2, feature: null,         isGenerated: true,  simulation: 'exact' },
  bandwidth:       { affects: 'peer-links',   targets: 'running',     ending: 'heal',    nodesMin: 2, feature: null,         isGenerated: true,  simulation: 'approximate' },
  slicer:          { affects: 'peer-links',   targets: 'running',     ending: 'heal',    nodesMin: 2, feature: null,         isGenerated: true,  simulation: 'approximate' },
  reset:           { affects: 'peer-links',   targets: 'running',     ending: 'heal',    nodesMin: 2, feature: null,         isGenerated: true,  simulation: 'approximate' },
  'lost-requests': { affects: 'client-links', targets: 'running',     ending: 'heal',    nodesMin: 1, feature: null,         isGenerated: true,  simulation: 'exact' },
  'lost-answers':  { affects: 'client-links', targets: 'running',     ending: 'heal',    nodesMin: 1, feature: null,         isGenerated: true,  simulation: 'exact' },
  kill:            { affects: 'processes',    targets: 'killed',      ending: 'restart', nodesMin: 1, feature: null,         isGenerated: true,  simulation: 'exact' },
  pause:           { affects: 'processes',    targets: 'paused',      ending: 'heal',    nodesMin: 1, feature: null,         isGenerated: true,  simulation: 'exact' },
  'fall-behind':   { affects: 'peer-links',   targets: 'partitioned', ending: 'heal',    nodesMin: 3, feature: 'snapshot',   isGenerated: true,  simulation: 'exact' },
  membership:      { affects: 'requests',     targets: 'running',     ending: 'heal',    nodesMin: 1, feature: 'membership', isGenerated: true,  simulation: 'none' },
  snapshot:        { affects: 'requests',     targets: 'running',     ending: 'instant', nodesMin: 1, feature: 'snapshot',   isGenerated: true,  simulation: 'approximate' },
  transfer:        { affects: 'requests',     targets: 'running',     ending: 'instant', nodesMin: 2, feature: 'transfer',   isGenerated: true,  simulation: 'none' },
  'power-cut':     { affects: 'disks',        targets: 'killed',      ending: 'restart', nodesMin: 1, feature: null,         isGenerated: true,  simulation: 'approximate' },
  burst:           { affects: 'requests',     targets: 'running',     ending: 'instant', nodesMin: 1, feature: null,         isGenerated: true,  simulation: 'exact' },
  rest:            { affects: 'requests',     targets: 'running',     ending: 'heal',    nodesMin: 1, feature: null,         isGenerated: true,  simulation: 'exact' },
  'stalled-disk':  { affects: 'disks',        targets: 'blocked',     ending: 'heal',    nodesMin: 1, feature: null,         isGenerated: true,  simulation: 'none', forMsMax: stallMsMax },
  'failing-disk':  { affects: 'disks',        targets: 'blocked',     ending: 'restart', nodesMin: 1, feature: null,         isGenerated: true,  simulation: 'none' },
  quiet:           { affects: 'peer-links',   targets: 'running',     ending: 'heal',    nodesMin: 1, feature: null,         isGenerated: false, simulation: 'exact' },
  message:         { affects: 'peer-links',   targets: 'running',     ending: 'heal',    nodesMin: 2, feature: 'rpc',        isGenerated: false, simulation: 'approximate' },
  corrupt:         { affects: 'processes',    targets: 'killed',      ending: 'restart', nodesMin: 3, feature: null,         isGenerated: false, simulation: 'none' },
  'maintenance-kill': { affects: 'processes', targets: 'killed',      ending: 'restart', nodesMin: 1, feature: null,         isGenerated: false, simulation: 'none' },
  'held-connection': { affects: 'peer-links', targets: 'running',     ending: 'heal',    nodesMin: 2, feature: null,         isGenerated: false, simulation: 'none' },
} as const satisfies Record<FaultKind, FaultTraits>;

export const faultTraits: Readonly<Record<FaultKind, FaultTraits>> = table;

/** The kinds that have these traits. A `Record` with such keys stops compiling when a kind joins them. */
export type KindWith<Traits extends Partial<FaultTraits>> = {
  [Kind in FaultKind]: (typeof table)[Kind] extends Traits ? Kind : never;
}[FaultKind];

/** Returns the matching kinds in the order of the schema, on which generated plans depend. */
export function kindsWhere(matches: (traits: FaultTraits) => boolean): FaultKind[] {
  return faultKinds.filter((kind) => matches(faultTraits[kind]));
}

/** The kinds of `--nemesis all`. */
export const generatedKinds = kindsWhere(({ isGenerated }) => isGenerated);

/** The kinds that `storage-faults.ts` adds to a generated plan. */
export const storageKinds: readonly FaultKind[] = ['corrupt', 'maintenance-kill'];

/** The kinds that `--nemesis` can name. */
export const selectableKinds = [...generatedKinds, ...storageKinds];

/** Returns whether a step waits for all earlier steps, and pauses the schedule until it is over. */
export function runsAlone({ kind }: Fault): boolean {
  return kind === 'quiet' || storageKinds.includes(kind);
}

export function affectsDisks(
  fault: Fault,
): fault is Extract<Fault, { kind: KindWith<{ affects: 'disks' }> }> {
  return faultTraits[fault.kind].affects === 'disks';
}

export function affectsLinks({ kind }: Fault): boolean {
  const { affects } = faultTraits[kind];
  return affects === 'peer-links' || affects === 'client-links';
}

/** Returns whether the fault acts on each target's own process or disk. */
export function affectsProcesses(fault: Fault): boolean {
  return impairsNodes(fault) && !affectsLinks(fault);
}

export function impairsNodes({ kind }: Fault): boolean {
  return faultTraits[kind].affects !== 'requests';
}

export function killsNodes({ kind }: Fault): boolean {
  return faultTraits[kind].targets === 'killed';
}

export function pausesNodes({ kind }: Fault): boolean {
  return faultTraits[kind].targets === 'paused';
}

/** Returns whether the fault can make a node unresponsive without killing it. */
export function blocksNode(fault: Fault): boolean {
  return pausesNodes(fault) || faultTraits[fault.kind].targets === 'blocked';
}

export function restartsNodes({ kind }: Fault): boolean {
  return faultTraits[kind].ending === 'restart';
}

/** Returns whether the cluster carries the fault out in its own time, so that a scenario can wait until it is done. */
export function isRequest({ kind }: Fault): boolean {
  return faultTraits[kind].feature !== null && kind !== 'message';
}

/** Unlike a raft.go, a starter decides itself when to flush, and serves administrative requests. */
export const simulatedStarterFaults: readonly FaultKind[] = [
  ...kindsWhere(({ simulation, affects }) => simulation === 'exact' || affects === 'disks'),
  'membership',
  'snapshot',
];

/** Generates plans whose faults are triggered by protocol events. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { whyUnfit } from '../../../scenario/fits-cluster.ts';
import { faultTraits, type Fault, type FaultKind, type Plan, type Step } from '../plan.ts';
import { generatePlan, type Times } from './generate-plan.ts';
import { generateRound, roundTimeoutsMin } from './triggered-round.ts';

/** The seed chooses whatever is omitted. */
export interface TriggeredPlanOptions {
  readonly seed: number;
  /** The features that the nodes list in their status. */
  readonly features: readonly string[];
  /** Whether the network may deliver a request twice. Default true. */
  readonly duplicates?: boolean | undefined;
  /** The initial number of voters. Default: 3 to 5. Plans with membership changes also have one spare node. */
  readonly nodes?: number | undefined;
  /** The numbers of voters from which the seed chooses. */
  readonly sizes?: readonly number[];
  /** The number of rounds of about 16 steps. */
  readonly rounds?: number | undefined;
  /** No step begins after this time. Unless `rounds` is set, the plan has enough steps to fill it. */
  readonly durationMs?: number | undefined;
  /** Waits and faults scale with the election timeout. */
  readonly times?: Times | undefined;
  readonly rate?: number | undefined;
  /** The kinds of faults that may be injected. Default: all that the features allow. */
  readonly kinds?: readonly FaultKind[] | undefined;
}

const roundsByDefault = 5;
/** This keeps the plan within the format's limit on steps. */
const roundsMax = 5_000;
/** Only the last quiet phase watches the leader, for this many election timeouts. The nodes may use longer ones. */
const stableTimeouts = 3;

export function generateTriggeredPlan(options: TriggeredPlanOptions): Plan {
  const { seed, times, kinds, durationMs, sizes = [3, 3, 3, 4, 5] } = options;
  const random = seededRandom(forkSeed(seed, 'triggered'));
  const chosen = { nodes: random.pick(sizes), rate: random.pick([2, 2, 5]) };
  const { nodes = chosen.nodes, rate = chosen.rate } = options;
  const base = generatePlan({
    seed,
    nodes,
    rate,
    times,
    durationMs: 1,
    kinds: [],
    concurrency: 2 * nodes,
    keys: 2,
  });
  const [, timeoutMs] = base.electionMs;
  const snapshotEntries = random.pick([2, 3, 5, 10, 30, 1_000]);
  const {
    rounds = durationMs === undefined
      ? roundsByDefault
      : Math.min(roundsMax, Math.ceil(durationMs / (roundTimeoutsMin * timeoutMs))),
  } = options;
  const isAllowed = (fault: Fault): boolean =>
    kinds?.includes(fault.kind) !== false &&
    isSupported(fault, options) &&
    whyUnfit(fault, nodes) === undefined;
  const schedule = Array.from({ length: rounds }, (_, i) =>
    generateRound(random, {
      electionTimeoutMs: timeoutMs,
      stableMs: i === rounds - 1 ? stableTimeouts * timeoutMs : 1,
      isAllowed,
    }),
  )
    .flat()
    .map((step, i): Step => ({ id: `s${i + 1}`, afterMs: 0, ...step }));
  const hasSpare = schedule.some(({ fault }) => fault.kind === 'membership');
  return {
    ...base,
    nodes: hasSpare ? [...base.voters, `n${nodes + 1}`] : base.voters,
    durationMs:
      durationMs ?? schedule.reduce((sum, { on, forMs }) => sum + (on?.withinMs ?? 0) + forMs, timeoutMs),
    snapshotEntries,
    schedule,
    // A single run is not required to cover any particular situation.
    coverage: [],
  };
}

function isSupported(fault: Fault, { features, duplicates = true }: TriggeredPlanOptions): boolean {
  const { feature } = faultTraits[fault.kind];
  if (feature !== null && !features.includes(feature)) return false;
  if (fault.kind === 'message') return duplicates || fault.how !== 'repeat';
  const isJoint = fault.kind === 'membership' && (fault.change === 'replace' || fault.target === 'voters:2');
  return !isJoint || features.includes('joint');
}

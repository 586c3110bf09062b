/** Generates plans whose faults are triggered by protocol events. */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { whyUnfit } from '../fits-cluster.ts';
import { eventNames, type EventName, type FaultKind, type Plan, type Step } from '../plan.ts';
import { generatePlan, type Times } from './generate-plan.ts';
import { actions, type Abilities } from './triggered-actions.ts';

/** The seed chooses whatever is omitted. */
export interface TriggeredPlanOptions extends Abilities {
  readonly seed: number;
  /** The initial number of voters. Default: 3 to 5. Plans with membership changes also have one spare node. */
  readonly nodes?: number | undefined;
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

const stepsPerRound = 16;
const roundsByDefault = 2;
/** Hardly any round is shorter than this many election timeouts. */
const roundTimeoutsMin = 5;

export function generateTriggeredPlan(options: TriggeredPlanOptions): Plan {
  const { seed, times, features, durationMs } = options;
  const random = seededRandom(forkSeed(seed, 'triggered'));
  const chosen = { nodes: random.pick([3, 3, 3, 4, 5]), rate: random.pick([2, 5, 10]) };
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
  const snapshotEntries = random.pick([2, 3, 5, 10, 1_000]);
  const {
    rounds = durationMs === undefined
      ? roundsByDefault
      : Math.ceil(durationMs / (roundTimeoutsMin * timeoutMs)),
  } = options;
  const events = eventNames.filter((name) =>
    name === 'appends-configuration'
      ? features.includes('membership')
      : !name.endsWith('snapshot') || features.includes('snapshot'),
  );
  const schedule = Array.from({ length: rounds }, () => generateRound(random, options, events, timeoutMs))
    .flat()
    .filter(({ fault }) => whyUnfit(fault, nodes) === undefined)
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

/** Each round uses a random subset of the actions (swarm testing), because some actions undo the work of others. */
function generateRound(
  random: Random,
  options: TriggeredPlanOptions,
  events: readonly EventName[],
  timeoutMs: number,
): Omit<Step, 'id' | 'afterMs'>[] {
  const allowed = actions.filter(
    ({ kind, needs }) => options.kinds?.includes(kind) !== false && needs?.(options) !== false,
  );
  const enabled = random.sample(allowed, random.int(3, 8));
  const ms = (timeouts: number): number => Math.max(1, Math.round(timeouts * timeoutMs));
  return Array.from({ length: enabled.length === 0 ? 0 : stepsPerRound }, () => {
    const { timeouts, ...step } = random.pick(enabled).generate(random, options);
    const on = {
      events: random.sample(events, random.int(1, 3)),
      withinMs: ms(random.pick([0.25, 1, 1.5])),
      ...(random.chance(0.1) && { heals: true as const }),
    };
    return { on, ...step, forMs: ms(timeouts) };
  });
}

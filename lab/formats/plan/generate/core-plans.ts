/** The plans that a search of real nodes owes: one for each handwritten scenario, and some for missing coverage. */
import { forkSeed } from '@raft-lab/workloads';
import { alphabet } from '../../../scenario/generate/alphabet.ts';
import { drawEpisode } from '../../../scenario/generate/draw-episode.ts';
import { allows, type Split } from '../../../scenario/generate/limits.ts';
import { withSettings } from '../../../scenario/settings.ts';
import type { FaultKind, Plan } from '../plan.ts';
import { plannedFaults } from '../scenario/plan-scenarios.ts';
import { episodePlan, planOfEpisode, type EpisodePlanLimits } from './episode-plan.ts';
import { defaultTimes, recoveryMsOf } from './generate-plan.ts';
import { handwrittenScenarios } from './scenarios/catalogue.ts';
import { Chooser } from './scenarios/chooser.ts';
import { drawsMax } from './scenarios/episodes.ts';

export interface CoreScenario {
  readonly name: string;
  readonly planOf: (seed: number) => Plan;
}

/** Enough load for an operation to meet most faults, and a snapshot after a few seconds of it. */
export const coreSettings = { rate: 10, compactEvery: 20 };
/** Each scenario gets the first of these sizes that it fits. */
const usualSizes = [3, 5];

/** Returns each handwritten scenario that the node can run, the most valuable first. A state gets one random fault. */
export function coreOf(limits: EpisodePlanLimits): CoreScenario[] {
  const times = limits.times ?? defaultTimes;
  const sizes = limits.sizes?.length === 1 ? limits.sizes : usualSizes;
  const ofSizes = sizes.map((nodes) => {
    const chooser = new Chooser({ ...limits, nodes, timeoutMs: times.electionMs[1] });
    return { nodes, chooser, sources: handwrittenScenarios(chooser.limits, recoveryMsOf(times)) };
  });
  const names = new Set(ofSizes.flatMap(({ sources }) => sources.map(({ name }) => name)));
  return [...names].flatMap((name) => {
    const [fit] = ofSizes.flatMap(({ nodes, chooser, sources }) =>
      sources
        .filter((each) => each.name === name && chooser.canRun(each))
        .map((source) => ({ nodes, source })),
    );
    if (fit === undefined) return [];
    const { nodes, source } = fit;
    const ofState = {
      ...limits,
      ...coreSettings,
      sizes: [nodes],
      largeValues: false,
      rounds: 1,
      openingChance: 1,
      latencyMsMax: undefined,
    };
    const textOf = (seed: number): string =>
      source.focus === undefined
        ? withSettings(source.text, { ...coreSettings, nodes, seed })
        : drawEpisode(ofState, seed, () => [source]);
    return { name, planOf: (seed) => named(name, planOfEpisode(textOf(seed), limits, seed)) };
  });
}

/** The first two leave a majority of the old voters on the other side, and race with the leader's timeout. So they repeat. */
const splits: Readonly<Record<string, Split>> = {
  'removal-to-even': { isEven: false, change: 'remove' },
  'addition-to-even': { isEven: false, change: 'add' },
  even: { isEven: true },
  'removal-from-even': { isEven: true, change: 'remove' },
  'addition-from-even': { isEven: true, change: 'add' },
  'removal-to-even-2': { isEven: false, change: 'remove' },
  'addition-to-even-2': { isEven: false, change: 'add' },
};

/**
 * Returns the episodes that aim at the harm of a commit on half of the voters.
 * @param voters the size of most clusters. The episodes begin with it if they can, so that those clusters fit.
 */
export function splitsOf(limits: EpisodePlanLimits, voters: number): CoreScenario[] {
  const canChange = allows(limits, voters, { kinds: ['membership'] });
  const nodes = canChange ? voters : (limits.sizes ?? [voters + 1]).find((size) => size % 2 === 0);
  if (nodes === undefined || !allows(limits, nodes, { kinds: ['partition'] })) return [];
  const short = {
    ...limits,
    ...coreSettings,
    sizes: [nodes],
    rounds: 1,
    openings: false,
    largeValues: false,
    latencyMsMax: undefined,
  };
  return Object.entries(splits)
    .filter(([, { isEven, change }]) =>
      canChange ? change !== 'add' || limits.abilities.spares : isEven && change === undefined,
    )
    .map(([kind, split]) => {
      const name = `split/${kind}`;
      return { name, planOf: (seed) => named(name, episodePlan({ ...short, split }, seed)) };
    });
}

/** Returns the kinds of fault that the episodes of a cluster of this size can have. */
export function kindsOfEpisodes(limits: EpisodePlanLimits, voters: number): FaultKind[] {
  const moves = [...alphabet.faults, ...alphabet.requests].filter((move) => allows(limits, voters, move));
  return [...new Set(moves.flatMap(({ kinds = [] }) => kinds))];
}

/** Returns a short random episode with a fault of the kind, unless there is none. */
export function planWithFault(
  kind: FaultKind,
  limits: EpisodePlanLimits,
  voters: number,
  seed: number,
): Plan | undefined {
  const short = { ...limits, ...coreSettings, kinds: [kind], sizes: [voters], rounds: 1, openings: false };
  for (let draw = 0; draw < drawsMax; draw += 1) {
    const plan = episodePlan(
      { ...short, largeValues: false, latencyMsMax: undefined },
      forkSeed(seed, `draw ${draw}`),
    );
    if (plannedFaults(plan).some((fault) => fault.kind === kind)) return plan;
  }
  return undefined;
}

/** Returns an episode that deposes the leader, even if the lab cannot tell which node that is. */
export function failoverPlan(limits: EpisodePlanLimits, voters: number, seed: number): Plan {
  const names = Array.from({ length: voters }, (_, at) => `voter${at + 1}`);
  const lines = [
    '# each voter is away in turn',
    ...names.map((name, at) => `let ${name} = ${at === 0 ? 'leader' : 'follower'}`),
    ...names.flatMap((name) => [`isolate ${name}`, `write without${name}`, 'heal', 'converge']),
  ];
  const text = withSettings(lines.join('\n'), { ...coreSettings, nodes: voters, seed });
  return named('failovers', planOfEpisode(text, limits, seed));
}

export function named(name: string, plan: Plan): Plan {
  return { ...plan, scenarios: plan.scenarios?.map((each) => ({ ...each, name, mayMiss: true })) };
}

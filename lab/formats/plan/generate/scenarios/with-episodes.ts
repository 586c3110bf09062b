/** The plan of a run without the core: one that is short, has few nodes, or names its kinds of fault. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import type { FaultKind, Plan } from '../../plan.ts';
import { faultsOf } from '../../scenario/plan-scenarios.ts';
import { attemptsPerKind } from '../../scenario/planned-scenario.ts';
import { coreScenarios, firstScenarios, openingsFor, optionalForStores } from './catalogue.ts';
import { Chooser, scenariosMax, type ScenarioLimits } from './chooser.ts';
import { nextEpisode } from './episodes.ts';
import type { ScenarioSource } from './source.ts';
import { needsOf, withChosen } from './with-chosen.ts';

/** Episodes that fill the time may be quicker than their estimate, so a plan has this many times too many. */
const surplusFactor = 2;

const filling = { fillsTime: true } as const;

/**
 * The faults with which a scenario of the core sets up its state and then tests it. For example, it isolates other
 * nodes, so that the majority needs the node that has just joined.
 */
const setupKinds: readonly FaultKind[] = ['partition', 'latency', 'bandwidth', 'rest'];

interface Sequence {
  /** The kinds of fault that must occur. */
  readonly required: readonly FaultKind[];
  readonly staggersKills: boolean;
  /** The kinds for which the plan begins with the scenarios of the core, which wait as long as a store needs. */
  readonly fromCore: readonly FaultKind[];
}

/** Fills the plan's duration with episodes. */
export function withEpisodes(
  plan: Plan,
  limits: ScenarioLimits,
  { required, staggersKills, fromCore }: Sequence,
): Plan {
  const { nodes, kinds } = limits;
  const chooser = new Chooser(limits);
  if (fromCore.length > 0) takeCoreFor(fromCore, chooser);
  const needs = [...needsOf(chooser), ...required.map((kind) => `fault:${kind}`)];
  const untilMs = chooser.lengthMs + surplusFactor * plan.durationMs;

  const first = firstScenarios(nodes, staggersKills).filter((source) => chooser.canRun(source));
  for (const source of first) chooser.take([source], filling);
  if (first.length > 0 && nodes > 1) needs.push('elections');

  const random = seededRandom(forkSeed(plan.seed, 'episodes'));
  const hasSmallValues = (opening: ScenarioSource): boolean =>
    chooser.parse(opening).actions.every((action) => action.kind !== 'send' || action.bytes === undefined);
  // A handwritten scenario counts on every node, but a damaged one may stay down.
  const openings = kinds.includes('corrupt') ? [] : openingsFor(limits).filter(hasSmallValues);
  while (chooser.lengthMs < untilMs && chooser.chosen.length < scenariosMax) {
    const episode = nextEpisode(chooser, random, { rounds: 2, kinds, openings });
    if (episode.length === 0) break;
    chooser.take(episode, filling);
  }
  // The last episodes run only if their kind has not occurred when the time is up.
  for (const kind of required.filter((each) => !fromCore.includes(each)))
    for (let left = attemptsPerKind; left > 0; left -= 1)
      chooser.take(nextEpisode(chooser, random, { rounds: 1, kinds: [kind] }), filling);
  return withChosen(plan, chooser, needs);
}

/** Takes the scenarios of the core that have a wanted fault, even if the run has none of the `setupKinds`. */
function takeCoreFor(wanted: readonly FaultKind[], chooser: Chooser): void {
  const { nodes, abilities, timeoutMs } = chooser.limits;
  const isWanted = (source: ScenarioSource): boolean =>
    !optionalForStores.includes(source.name) &&
    faultsOf(chooser.parse(source)).some(({ kind }) => wanted.includes(kind));
  for (const alternatives of coreScenarios(nodes, abilities, timeoutMs))
    chooser.take(
      alternatives.filter(isWanted).map((source) => ({ ...source, extraKinds: setupKinds })),
      { isCore: true },
    );
}

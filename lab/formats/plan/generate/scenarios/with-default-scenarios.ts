/** The plan of a default run: the core's scenarios, and then some that the seed chooses. */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import type { Plan } from '../../plan.ts';
import { coreScenarios, furtherScenarios, longOutage, openingsFor, optionalForStores } from './catalogue.ts';
import { Chooser, scenariosMax, type ScenarioLimits } from './chooser.ts';
import { nextEpisode } from './episodes.ts';
import type { Alternatives, ScenarioSource } from './source.ts';
import { needsOf, withChosen } from './with-chosen.ts';

/** A shorter plan has no time for the core. */
export const durationMsMin = 45_000;

/** If there is time, this many consecutive seeds have all the further scenarios. */
const seedsPerCycle = 5;
/** The seed chooses at least this many episodes, even if the core has used up the time. */
const episodesMin = 1;
/** In a long run, the next few of the further scenarios follow this many episodes. */
const episodesPerTurn = 18;

const ofCore = { isCore: true } as const;

/** Returns the default plan: the whole core, however long it takes, and what the seed chooses for the time left. */
export function withDefaultScenarios(plan: Plan, limits: ScenarioLimits): Plan {
  const { nodes, abilities } = limits;
  const chooser = new Chooser(limits);
  const all = coreScenarios(nodes, abilities, limits.timeoutMs);
  const optional = abilities.contract
    ? []
    : optionalForStores.flatMap((name) => all.filter(([first]) => first?.name === name));
  const core = all.filter((each) => !optional.includes(each));
  const omittedScenarios = core.flatMap((alternatives) => {
    const reason = chooser.take(alternatives, ofCore);
    return reason === undefined ? [] : { name: alternatives[0]?.name ?? '', reason };
  });
  const needs = needsOf(chooser);
  const random = seededRandom(forkSeed(plan.seed, 'scenarios'));
  const hasTime = (): boolean =>
    chooser.lengthMs + plan.recoverWithinMs < plan.durationMs && chooser.chosen.length < scenariosMax;
  for (const alternatives of optional) if (hasTime()) chooser.take(alternatives);
  const further = furtherScenarios(nodes, abilities).filter((source) => chooser.canRun(source));
  const furtherPerRun = Math.ceil(further.length / seedsPerCycle);
  const msOf = (source: ScenarioSource): number => chooser.estimateMs(chooser.parse(source));
  let episodes = 0;
  for (let turn = 0; turn === 0 || hasTime(); turn += 1) {
    const first = ((plan.seed + turn) * furtherPerRun) % further.length;
    // The longest comes last, so that it does not use up the time of the others.
    const ofTurn = [...further, ...further].slice(first, first + furtherPerRun);
    for (const source of ofTurn.toSorted((a, b) => msOf(a) - msOf(b))) if (hasTime()) chooser.take([source]);
    for (const alternatives of shortEpisodes(chooser, random)) {
      if (episodes >= episodesMin && !hasTime()) break;
      if (chooser.take(alternatives) === undefined) episodes += 1;
    }
  }
  chooser.take([longOutage(plan.recoverWithinMs)], ofCore);
  const { coverage, ...filled } = withChosen(plan, chooser, needs);
  return {
    ...filled,
    ...(omittedScenarios.length > 0 && { omittedScenarios }),
    coverage: [...coverage, { name: 'elections', atLeast: 3 }],
  };
}

/** Draws episodes that begin only with states, because the plan has the catalogue's other scenarios anyway. */
function* shortEpisodes(chooser: Chooser, random: Random): Iterable<Alternatives> {
  const { limits } = chooser;
  const openings = openingsFor(limits).filter(({ focus }) => focus !== undefined);
  for (let left = episodesPerTurn; left > 0; left -= 1)
    yield nextEpisode(chooser, random, { rounds: 1, kinds: limits.kinds, openings });
}

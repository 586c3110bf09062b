/** Puts built-in scenarios and episodes into a plan. */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { numberedNodes, type FaultKind, type Plan } from '../../plan.ts';
import { faultsOf } from '../../scenario/plan-scenarios.ts';
import { attemptsPerKind } from '../../scenario/planned-scenario.ts';
import {
  coreScenarios,
  firstScenarios,
  furtherScenarios,
  longOutage,
  openingsFor,
  optionalForStores,
} from './catalogue.ts';
import { Chooser, type ScenarioLimits } from './chooser.ts';
import { nextEpisode } from './episodes.ts';
import type { Alternatives, ScenarioSource } from './source.ts';

/** A shorter plan has no time for the core. */
export const durationMsMin = 45_000;

/** If there is time, this many consecutive seeds have all the further scenarios. */
const seedsPerCycle = 5;
/** The seed chooses at least this many episodes, even if the core has used up the time. */
const episodesMin = 1;
/** In a long run, the next few of the further scenarios follow this many episodes. */
const episodesPerTurn = 18;
/** Keeps the plan of a whole day within the size limit of a file. */
const scenariosMax = 30_000;
/** Episodes that fill the time may be quicker than their estimate, so a plan has this many times too many. */
const surplusFactor = 2;

const ofCore = { isCore: true } as const;
const filling = { fillsTime: true } as const;

/** Without these, no scenario can make a node decisive. */
const scenarioKinds: readonly FaultKind[] = ['partition', 'latency', 'bandwidth', 'rest'];

/** Returns the default plan: the whole core, however long it takes, and what the seed chooses for the time left. */
export function withDefaultScenarios(plan: Plan, limits: ScenarioLimits, drawTurn = shortEpisodes): Plan {
  const { nodes, abilities } = limits;
  const chooser = new Chooser(limits);
  const all = coreScenarios(nodes, abilities, limits.timeoutMs);
  const optional = all.filter(
    ([first]) => !abilities.contract && optionalForStores.includes(first?.name ?? ''),
  );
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
  let episodes = 0;
  for (let turn = 0; turn === 0 || hasTime(); turn += 1) {
    const first = ((plan.seed + turn) * furtherPerRun) % further.length;
    for (const source of [...further, ...further].slice(first, first + furtherPerRun))
      if (hasTime()) chooser.take([source]);
    for (const alternatives of drawTurn(chooser, random)) {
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

/** The other scenarios run anyway, so these episodes begin only with states. */
function* shortEpisodes(chooser: Chooser, random: Random): Iterable<Alternatives> {
  const { limits } = chooser;
  const openings = openingsFor(limits).filter(({ focus }) => focus !== undefined);
  for (let left = episodesPerTurn; left > 0; left -= 1)
    yield nextEpisode(chooser, random, { rounds: 1, kinds: limits.kinds, openings });
}

interface Sequence {
  /** The kinds of fault that must occur. */
  readonly required: readonly FaultKind[];
  readonly staggersKills: boolean;
  /** The kinds for which the plan begins with the scenarios of the core, which wait as long as a store needs. */
  readonly fromCore: readonly FaultKind[];
}

/** Returns a plan without the core, whose episodes fill its duration. */
export function withEpisodes(
  plan: Plan,
  limits: ScenarioLimits,
  { required, staggersKills, fromCore }: Sequence,
): Plan {
  const { nodes, kinds } = limits;
  const chooser = new Chooser({ ...limits, kinds: [...kinds, ...scenarioKinds] });
  if (fromCore.length > 0) takeCoreFor(fromCore, chooser);
  const needs = [...needsOf(chooser), ...required.map((kind) => `fault:${kind}`)];
  const untilMs = chooser.lengthMs + surplusFactor * plan.durationMs;

  const first = firstScenarios(nodes, staggersKills).filter((source) => new Chooser(limits).canRun(source));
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
  // These run only if their kind has not occurred when the time is up.
  for (const kind of required.filter((each) => !fromCore.includes(each)))
    for (let left = attemptsPerKind; left > 0; left -= 1)
      chooser.take(nextEpisode(chooser, random, { rounds: 1, kinds: [kind] }), filling);
  return withChosen(plan, chooser, needs);
}

function takeCoreFor(wanted: readonly FaultKind[], chooser: Chooser): void {
  const { nodes, abilities, timeoutMs } = chooser.limits;
  for (const alternatives of coreScenarios(nodes, abilities, timeoutMs))
    chooser.take(
      alternatives.filter(
        (source) =>
          !optionalForStores.includes(source.name) &&
          faultsOf(chooser.parse(source)).some(({ kind }) => wanted.includes(kind)),
      ),
      ofCore,
    );
}

/** The coverage that a plan requires if it has a fault of the kind. */
const needsOfKind: Readonly<Partial<Record<FaultKind, readonly string[]>>> = {
  partition: ['fault:partition'],
  kill: ['fault:kill'],
  'power-cut': ['fault:power-cut'],
  membership: ['change:add', 'change:remove'],
  'fall-behind': ['snapshot-installs'],
};

function needsOf({ kinds }: Chooser): string[] {
  return [...kinds].flatMap((kind) => needsOfKind[kind] ?? []);
}

/** @param needs the coverage requirements that must be met once */
function withChosen(plan: Plan, { chosen, spares }: Chooser, needs: readonly string[]): Plan {
  const size = Math.max(plan.nodes.length, plan.voters.length + spares);
  return {
    ...plan,
    nodes: numberedNodes(size),
    // Two clients are pinned to each node, and are idle while it is no member.
    workload: {
      ...plan.workload,
      concurrency: Math.min(1_000, plan.workload.concurrency + 2 * (size - plan.nodes.length)),
    },
    scenarios: chosen,
    coverage: [...plan.coverage, ...[...new Set(needs)].map((name) => ({ name, atLeast: 1 }))],
  };
}

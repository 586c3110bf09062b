/** Puts the built-in scenarios into a plan. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { numberedNodes, type FaultKind, type Plan } from '../../plan.ts';
import { faultsOf } from '../../scenario/plan-scenarios.ts';
import {
  coreScenarios,
  furtherScenarios,
  longOutage,
  optionalForStores,
  shuffledPairs,
} from './catalogue.ts';
import { Chooser, type ScenarioLimits } from './chooser.ts';

/** A shorter plan has only random faults, and needs its time to have every kind. */
export const durationMsMin = 45_000;

/** If there is time, this many consecutive seeds have all the further scenarios. */
const seedsPerCycle = 5;
/** The seed chooses at least this many generated scenarios, even if the core has used up the time. */
const pairsMin = 1;
/** Keeps the plan of a whole day within the size limit of a file. */
const scenariosMax = 5_000;

/** Without these, no scenario can make a node decisive. */
const scenarioKinds: readonly FaultKind[] = ['partition', 'latency', 'bandwidth', 'rest'];

/** Returns the default plan: the whole core, however long it takes, and what the seed chooses for the time left. */
export function withDefaultScenarios(plan: Plan, limits: ScenarioLimits): Plan {
  const { nodes, abilities } = limits;
  const chooser = new Chooser(limits);
  const all = coreScenarios(nodes, abilities, limits.timeoutMs);
  const optional = all.filter(
    ([first]) => !abilities.contract && optionalForStores.includes(first?.name ?? ''),
  );
  const core = all.filter((each) => !optional.includes(each));
  const omittedScenarios = core.flatMap((alternatives) => {
    const reason = chooser.take(alternatives, true);
    return reason === undefined ? [] : { name: alternatives[0]?.name ?? '', reason };
  });
  const random = seededRandom(forkSeed(plan.seed, 'scenarios'));
  const hasTime = (): boolean =>
    chooser.lengthMs + plan.recoverWithinMs < plan.durationMs && chooser.chosen.length < scenariosMax;
  for (const alternatives of optional) if (hasTime()) chooser.take(alternatives);
  const further = furtherScenarios(nodes, abilities).filter((source) => chooser.canRun(source));
  const furtherPerRun = Math.ceil(further.length / seedsPerCycle);
  let pairs = 0;
  for (let turn = 0; turn === 0 || hasTime(); turn += 1) {
    const first = ((plan.seed + turn) * furtherPerRun) % further.length;
    for (const source of [...further, ...further].slice(first, first + furtherPerRun))
      if (hasTime()) chooser.take([source]);
    for (const alternatives of shuffledPairs(nodes, abilities, random)) {
      const newFirst = alternatives.toSorted((a, b) => Number(chooser.has(a)) - Number(chooser.has(b)));
      if ((pairs < pairsMin || hasTime()) && chooser.take(newFirst) === undefined) pairs += 1;
    }
  }
  chooser.take([longOutage(plan.recoverWithinMs)], true);
  const { coverage, ...filled } = withChosen(plan, chooser);
  return {
    ...filled,
    ...(omittedScenarios.length > 0 && { omittedScenarios }),
    coverage: [...coverage, { name: 'elections', atLeast: 3 }],
  };
}

/** Ends a store's plan with the core's generated scenarios for those of its faults that cannot come at random times. */
export function withScenariosFor(wanted: readonly FaultKind[], plan: Plan, limits: ScenarioLimits): Plan {
  const chooser = new Chooser({ ...limits, kinds: [...limits.kinds, ...scenarioKinds] });
  for (const alternatives of coreScenarios(limits.nodes, limits.abilities, limits.timeoutMs))
    chooser.take(
      alternatives.filter(
        (source) =>
          !optionalForStores.includes(source.name) &&
          faultsOf(chooser.parse(source)).some(({ kind }) => wanted.includes(kind)),
      ),
      true,
    );
  return withChosen(plan, chooser);
}

/** Puts the scenarios between the steps, as if each took an equal share of the plan's duration. */
export function spreadScenarios(plan: Plan): Plan {
  const { schedule, durationMs, scenarios = [] } = plan;
  const placed = scenarios.map((scenario, at) => {
    const next = schedule.find(({ afterMs }) => afterMs > (at * durationMs) / scenarios.length);
    return { ...scenario, ...(next && { before: next.id }) };
  });
  return { ...plan, scenarios: placed };
}

/** The coverage that a plan requires if it has a fault of the kind. */
const needsOfKind: Readonly<Partial<Record<FaultKind, readonly string[]>>> = {
  partition: ['fault:partition'],
  kill: ['fault:kill'],
  'power-cut': ['fault:power-cut'],
  membership: ['change:add', 'change:remove'],
  'fall-behind': ['snapshot-installs'],
};

function withChosen(plan: Plan, { chosen, kinds, spares }: Chooser): Plan {
  const needs = new Set([...kinds].flatMap((kind) => needsOfKind[kind] ?? []));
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
    coverage: [
      ...plan.coverage.filter(({ name }) => !needs.has(name)),
      ...[...needs].map((name) => ({ name, atLeast: 1 })),
    ],
  };
}

/** What the scenarios of a plan do, and what they need. */
import { electionOf } from '../../../scenario/elect.ts';
import { parseScenario, type ParseOptions } from '../../../scenario/parse-scenario.ts';
import { scenarioError } from '../../../scenario/read-lines.ts';
import type { Action } from '../../../scenario/actions/action.ts';
import type { Scenario } from '../../../scenario/scenario.ts';
import type { Feature } from '../features.ts';
import { faultTraits, type Fault, type Plan } from '../plan.ts';
import type { PlannedScenario } from './planned-scenario.ts';
import { onlyScenario } from './copies.ts';

export type PlayableScenario = Scenario & PlannedScenario & { readonly idPrefix: string };

/**
 * @param at the scenario's position in the plan
 * @throws FileError if the text is invalid
 */
export function parsePlanned(
  planned: PlannedScenario,
  { nodes, electionMs }: Plan,
  at = 0,
): PlayableScenario {
  const { name, text, idPrefix = `r${at + 1}.` } = planned;
  const scenario = parseForPlan(text, { file: name, nodes: nodes.length, timeoutMs: electionMs[1] });
  return { ...planned, ...scenario, idPrefix };
}

export function playableScenarios(plan: Plan): PlayableScenario[] {
  return (plan.scenarios ?? []).map((planned, at) => parsePlanned(planned, plan, at));
}

/** @throws FileError if the text is invalid, or needs separate clocks */
export function parseForPlan(text: string, options: ParseOptions & { readonly file: string }): Scenario {
  const scenario = parseScenario(text, options);
  if (scenario.clocks === 'shared') return scenario;
  throw scenarioError(
    options.file,
    'a scenario with separate clocks cannot run as a plan; run it with "raft-lab replay", or with runScenario',
  );
}

/** The live check asks for a plan's faults again and again. */
const parsedFaults = new WeakMap<PlannedScenario, readonly Fault[]>();

/** Returns the faults of a plan's steps and scenarios. The targets of the latter are the scenarios' own names. */
export function plannedFaults(plan: Plan): Fault[] {
  const { schedule, scenarios = [] } = plan;
  const ofScenarios = scenarios.flatMap((planned) => {
    const faults = parsedFaults.get(planned) ?? faultsOf(parsePlanned(planned, plan));
    parsedFaults.set(planned, faults);
    return faults;
  });
  return [...ofScenarios, ...schedule.map(({ fault }) => fault)];
}

/** Returns the actions, with those that each `elect` consists of. */
export function basicActions({ actions }: Scenario): Action[] {
  return actions.flatMap((action) => (action.kind === 'elect' ? electionOf(action.node, 1) : action));
}

export function faultsOf(scenario: Scenario): Fault[] {
  return basicActions(scenario).flatMap((action) => (action.kind === 'inject' ? action.fault : []));
}

/**
 * A scenario whose actions are all optional has no state to reach, so it runs even if the nodes lack the
 * feature for some of its lines.
 */
export function onlyTries({ actions }: Scenario): boolean {
  return actions.every(({ kind, isOptional }) => isOptional || kind === 'sleep' || kind === 'quiet');
}

/** Returns the plan's only scenario, if that is an episode or what shrinking has left of one. */
export function episodeOf(plan: Plan): Scenario | undefined {
  const scenario = onlyScenario(plan);
  return scenario !== undefined && onlyTries(scenario) ? scenario : undefined;
}

/** Returns the features without which the scenario is left out. An optional line can do without captured messages. */
export function featuresOf({ actions, changesJointly }: Scenario): Feature[] {
  const needed = actions.flatMap((action) => {
    const feature = action.kind === 'inject' ? faultTraits[action.fault.kind].feature : null;
    return feature === null || (feature === 'rpc' && action.isOptional) ? [] : feature;
  });
  return [...new Set(needed), ...(changesJointly ? (['joint'] as const) : [])];
}

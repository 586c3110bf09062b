import { partsOf } from '../../../../scenario/effects.ts';
import { parseScenario } from '../../../../scenario/parse-scenario.ts';
import type { Scenario } from '../../../../scenario/scenario.ts';
import { nodesMax, restartsNodes, type FaultKind } from '../../plan.ts';
import { basicActions, faultsOf, featuresOf } from '../../scenario/plan-scenarios.ts';
import type { PlannedScenario } from '../../scenario/planned-scenario.ts';
import type { Abilities, Alternatives, ScenarioSource } from './source.ts';

export interface ScenarioLimits {
  /** The number of voters. */
  readonly nodes: number;
  readonly kinds: readonly FaultKind[];
  readonly timeoutMs: number;
  readonly changesJointly: boolean;
  readonly abilities: Abilities;
}

const withoutAbility: Readonly<Record<keyof Abilities, string>> = {
  contract: 'only the node contract requires this',
  capture: 'the messages are not captured',
  spares: 'the cluster has no spare node',
  learners: 'the adapter has no learners',
  rejoin: 'a removed node may not rejoin',
  list: 'the adapter does not list the members',
};

/** Keeps the plan of a whole day within the size limit of a file. */
export const scenariosMax = 30_000;
/** Each further node has links to all others, even before it starts. */
const sparesMax = 11;

/** What actions usually take, in milliseconds. An election takes about one timeout more. */
const usualMs = { action: 10, restart: 500, 'fall-behind': 1_000 };

/** Collects the scenarios that a cluster can run. */
export class Chooser {
  readonly chosen: PlannedScenario[] = [];
  /** The kinds of faults in the chosen scenarios. */
  readonly kinds = new Set<FaultKind>();
  /** The estimated time of the chosen scenarios. */
  lengthMs = 0;
  /** The spare nodes that they need. */
  spares = 0;
  readonly limits: ScenarioLimits;
  readonly #parsed = new WeakMap<ScenarioSource, Scenario>();
  readonly #counts = new Map<string, number>();

  constructor(limits: ScenarioLimits) {
    this.limits = limits;
  }

  canRun(source: ScenarioSource): boolean {
    // The lines may not even parse for fewer nodes.
    return (
      this.limits.nodes >= (source.nodesMin ?? 3) &&
      this.#whyImpossible(source, this.parse(source)) === undefined
    );
  }

  /** Takes the first alternative that can run. If there is none, returns why the first cannot. */
  take(
    alternatives: Alternatives,
    marks: Pick<PlannedScenario, 'isCore' | 'fillsTime'> = {},
  ): string | undefined {
    let firstReason: string | undefined;
    for (const source of alternatives) {
      const scenario = this.parse(source);
      const reason = this.#whyImpossible(source, scenario);
      firstReason ??= reason;
      if (reason !== undefined) continue;
      const { name, text } = source;
      const count = (this.#counts.get(name) ?? 0) + 1;
      this.#counts.set(name, count);
      this.chosen.push({ name: count === 1 ? name : `${name}-${count}`, text, ...marks });
      for (const { kind } of faultsOf(scenario)) this.kinds.add(kind);
      this.spares = this.#sparesWith(scenario);
      this.lengthMs += this.estimateMs(scenario);
      return undefined;
    }
    return firstReason;
  }

  parse(source: ScenarioSource): Scenario {
    const scenario =
      this.#parsed.get(source) ?? parseScenario(source.text, { ...this.limits, file: source.name });
    this.#parsed.set(source, scenario);
    return scenario;
  }

  #whyImpossible(
    {
      nodesMin = 3,
      nodesMax: votersMax = Infinity,
      isOdd = false,
      needs = [],
      extraKinds = [],
    }: ScenarioSource,
    scenario: Scenario,
  ): string | undefined {
    const { nodes, kinds, changesJointly, abilities } = this.limits;
    const faults = faultsOf(scenario);
    const absent = faults.find(
      ({ kind }) => kind !== 'message' && !kinds.includes(kind) && !extraKinds.includes(kind),
    );
    const changes = faults.filter((fault) => fault.kind === 'membership');
    const demotes = changes.some(({ change }) => change === 'demote');
    const implied = {
      capture: featuresOf(scenario).includes('rpc'),
      spares: scenario.spares > 0,
      learners: demotes || changes.some(({ learner }) => learner),
      rejoin: demotes,
    };
    const lacking = [
      ...needs,
      ...(Object.keys(implied) as (keyof typeof implied)[]).filter((name) => implied[name]),
    ].find((name) => !abilities[name]);
    if (absent !== undefined) return `the run has no fault of the kind ${absent.kind}`;
    if (lacking !== undefined) return withoutAbility[lacking];
    if (!changesJointly && scenario.changesJointly) return 'an adapter changes one voter at a time';
    if (nodes < nodesMin) return `the cluster has fewer than ${nodesMin} nodes`;
    if (nodes > votersMax) return `the cluster has more than ${votersMax} nodes`;
    if (isOdd && nodes % 2 === 0) return 'the cluster has an even number of nodes';
    return this.#sparesWith(scenario) > Math.min(sparesMax, nodesMax - nodes)
      ? 'no spare node is left'
      : undefined;
  }

  /** If no node can rejoin, each that is added, or that replaces a removed one, must be new. */
  #sparesWith(scenario: Scenario): number {
    if (this.limits.abilities.rejoin) return Math.max(this.spares, scenario.spares);
    const removals = faultsOf(scenario).filter(
      (fault) => fault.kind === 'membership' && fault.change === 'remove',
    );
    return this.spares + Math.max(scenario.spares, removals.length);
  }

  estimateMs(scenario: Scenario): number {
    const { timeoutMs } = this.limits;
    const ofActions = basicActions(scenario).map((action) =>
      action.kind === 'sleep'
        ? action.ms
        : action.kind === 'wait' || action.kind === 'perform'
          ? timeoutMs / 2
          : usualMs.action,
    );
    const ofFaults = faultsOf(scenario).map((fault) =>
      restartsNodes(fault)
        ? partsOf(fault).length * usualMs.restart
        : fault.kind === 'fall-behind'
          ? usualMs[fault.kind]
          : 0,
    );
    return [...ofActions, ...ofFaults].reduce((sum, ms) => sum + ms, timeoutMs / 2);
  }
}

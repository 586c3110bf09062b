import { eventNames, isRequest, targetsOf, type Step } from '../../formats/plan/plan.ts';
import type { ActionOf, PlannedScenario, ScenarioAction } from '../../formats/plan/scenario/actions.ts';
import { aimByName, aimByTarget } from './aim.ts';
import { missed, type Miss } from './miss.ts';
import { Names } from './names.ts';
import { actionsOfRound } from './plan-round.ts';
import { noRoles, waitFor, type RoundTools } from './waits.ts';

export interface RoundOptions {
  readonly steps: readonly Step[];
  /** Undefined for a round that a plan gives as steps with `next`. */
  readonly scenario: PlannedScenario | undefined;
  /** How many writes a node must miss to need a snapshot. */
  readonly writesBehind: number;
  /** Keeps the steps' ids unique if the round is repeated. */
  readonly idSuffix: string;
  readonly converge: (names: Names) => Promise<Miss | undefined>;
  /** Called while the faults that may have caused the stall are still active. */
  readonly onStall: () => void;
}

/** The action that ended a round early, or else the first that the lab could not confirm. */
export type RoundResult = (Miss & { readonly action: ScenarioAction }) | undefined;

/** Performs the actions of one round, in order. */
export class Round {
  readonly #tools: RoundTools;
  readonly #options: RoundOptions;
  readonly #names: Names;
  /** When the latest fault or operation began, or the latest protocol event came. */
  #sinceNs: number;

  constructor(tools: RoundTools, options: RoundOptions) {
    this.#tools = tools;
    this.#options = options;
    this.#names = new Names(tools.context, options.steps);
    this.#sinceNs = tools.context.recorder.timeNs();
  }

  async run(): Promise<RoundResult> {
    const { recorder, signal } = this.#tools.context;
    const { scenario, steps, onStall } = this.#options;
    let result: RoundResult;
    let line: number | undefined;
    for (const action of scenario?.actions ?? actionsOfRound(steps)) {
      if (scenario !== undefined && action.line !== line)
        recorder.observe({ f: 'scenario', value: { name: scenario.name, stage: 'runs', line: action.line } });
      ({ line } = action);
      const leaderless =
        scenario !== undefined && this.#needsLeader(action) ? await this.#untilLeader() : undefined;
      const miss = leaderless?.kind === 'missed' ? leaderless : ((await this.#perform(action)) ?? leaderless);
      if (signal.aborted) return { ...missed('the run ended'), action };
      if (miss?.kind === 'stalled') onStall();
      if (miss === undefined || action.isOptional === true) continue;
      if (miss.kind !== 'unconfirmed') return { ...miss, action };
      result ??= { ...miss, action };
    }
    return result;
  }

  async #perform(action: ScenarioAction): Promise<Miss | undefined> {
    const { context, faults, operations } = this.#tools;
    const names = this.#names;
    if (['inject', 'end', 'perform', 'send'].includes(action.kind)) this.#sinceNs = context.recorder.timeNs();
    switch (action.kind) {
      case 'let':
        return names.bind(action);
      case 'inject':
        return this.#inject(action);
      case 'end':
        return faults.end(action.steps.map((id) => id + this.#options.idSuffix));
      case 'sleep':
        names.event = undefined;
        await context.sleep(action.ms);
        return undefined;
      case 'wait':
        return this.#wait(action);
      case 'perform':
        names.event = undefined;
        return operations.perform(action, names);
      case 'send':
        operations.send(action, names);
        return undefined;
      case 'read-back':
        return operations.readBack(names);
      case 'converge':
        return this.#options.converge(names);
    }
  }

  async #wait(action: ActionOf<'wait'>): Promise<Miss | undefined> {
    this.#names.event = undefined;
    const miss = await waitFor(this.#tools, this.#names, action, this.#sinceNs);
    // The same event must not end the next wait too.
    if (eventNames.some((name) => name === action.until))
      this.#sinceNs = this.#tools.context.recorder.timeNs();
    return miss;
  }

  async #inject(action: ActionOf<'inject'>): Promise<Miss | undefined> {
    const { context, faults, triggers } = this.#tools;
    const { scenario, writesBehind, idSuffix } = this.#options;
    const step = this.#stepOf(action);
    if (step === undefined) return missed(`the schedule has no step ${action.step}`);
    const aimed =
      scenario === undefined
        ? aimByTarget(context, this.#names, triggers, step, faults.all)
        : aimByName(context, this.#names, step.fault, writesBehind);
    if (aimed === undefined || 'reason' in aimed) return aimed;
    const miss = await faults.begin({ ...step, id: step.id + idSuffix }, aimed);
    return miss ?? (isRequest(step.fault) && action.isOptional !== true ? faults.untilDone() : undefined);
  }

  #stepOf(action: ScenarioAction): Step | undefined {
    return action.kind === 'inject' ? this.#options.steps.find(({ id }) => id === action.step) : undefined;
  }

  /** Whether the action chooses nodes by their roles, or is a request to the leader. */
  #needsLeader(action: ScenarioAction): boolean {
    const fault = this.#stepOf(action)?.fault;
    if (fault?.kind === 'membership' || fault?.kind === 'transfer') return true;
    const targets = fault === undefined ? [] : targetsOf(fault).map(([, target]) => target);
    if (action.kind === 'let') targets.push(action.selector, action.except ?? '');
    if (action.kind === 'send') targets.push(action.at);
    return targets
      .flatMap((target) => target.split('+'))
      .some((name) => name === 'leader' || name === 'followers');
  }

  async #untilLeader(): Promise<Miss | undefined> {
    const { context, watch } = this.#tools;
    if (!(await watch.until(() => context.observer.leader !== null, context.plan.recoverWithinMs)))
      return missed('there is no leader');
    return context.observer.hasSeen.leader ? undefined : noRoles;
  }
}

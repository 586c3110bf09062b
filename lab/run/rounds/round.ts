import { eventNames, isRequest } from '../../formats/plan/plan.ts';
import { faultsOf } from '../../formats/plan/scenario/plan-scenarios.ts';
import { electionNames, electionOf } from '../../scenario/elect.ts';
import { dependsOnLeader, nodesOf, type Action, type ActionOf } from '../../scenario/actions/action.ts';
import type { Nodes } from '../../scenario/line.ts';
import type { ScenarioLine } from '../../scenario/scenario.ts';
import { missed, missIfEmpty, stalled, type Miss } from './miss.ts';
import { Names } from './names.ts';
import { ScenarioFaults, type ScenarioAttempt } from './scenario-faults.ts';
import { noRoles, untilRepaired, waitFor, type RoundTools } from './waits.ts';

export interface RoundOptions extends ScenarioAttempt {
  readonly converge: (names: Names) => Promise<Miss | undefined>;
  readonly quiet: (phase: ActionOf<'quiet'>, heal: () => Promise<void>) => Promise<boolean>;
}

/** The line that ended a scenario early, or else the first that the lab could not confirm. */
export type RoundResult = (Miss & { readonly action: ScenarioLine }) | undefined;

/** Performs the lines of one scenario, in order. */
export class Round {
  readonly #tools: RoundTools;
  readonly #options: RoundOptions;
  readonly #names: Names;
  readonly #faults: ScenarioFaults;
  readonly #beganNs: number;
  /** When the latest fault or operation began or ended, or the latest protocol event came. */
  #sinceNs: number;
  /** Whether a wait for a leader has timed out since a line last ended a fault. An optional line does not repeat it. */
  #isLeaderless = false;

  constructor(tools: RoundTools, options: RoundOptions) {
    const { scenario } = options;
    this.#tools = tools;
    this.#options = options;
    this.#names = new Names(tools.context, faultsOf(scenario), `${scenario.idPrefix}1`);
    this.#faults = new ScenarioFaults(tools, this.#names, options);
    this.#beganNs = this.#sinceNs = tools.context.recorder.timeNs();
  }

  async run(): Promise<RoundResult> {
    const { recorder, signal } = this.#tools.context;
    const { scenario } = this.#options;
    let result: RoundResult;
    for (const action of scenario.actions) {
      recorder.observe({ f: 'scenario', value: { name: scenario.name, stage: 'runs', line: action.line } });
      const miss = await this.#withLeader(action, action.isOptional);
      if (signal.aborted) return { ...missed('the run ended'), action };
      if (miss !== undefined && action.kind === 'elect') await this.#faults.endLabelled(electionNames);
      if (miss === undefined || action.isOptional) continue;
      if (miss.kind !== 'unconfirmed') return { ...miss, action };
      result ??= { ...miss, action };
    }
    return result;
  }

  /** Performs the action, once there is a leader if it needs one. */
  async #withLeader(action: Action, isOptional = false): Promise<Miss | undefined> {
    const { context, watch } = this.#tools;
    if (!this.#needsLeader(action)) return this.#perform(action, isOptional);
    const withinMs = isOptional && this.#isLeaderless ? 0 : context.plan.recoverWithinMs;
    this.#isLeaderless = !(await watch.until(() => context.observer.leader !== null, withinMs));
    if (this.#isLeaderless) return missed('there is no leader');
    const guessed = context.observer.hasSeen.leader ? undefined : noRoles;
    return (await this.#perform(action, isOptional)) ?? guessed;
  }

  async #perform(action: Action, isOptional: boolean): Promise<Miss | undefined> {
    const { context, faults, operations } = this.#tools;
    const names = this.#names;
    if (!['let', 'sleep', 'wait', 'read-back', 'converge'].includes(action.kind))
      this.#sinceNs = context.recorder.timeNs();
    switch (action.kind) {
      case 'let': {
        const reason = names.bind(action);
        return reason === undefined ? undefined : missed(reason);
      }
      case 'inject': {
        const miss = await this.#faults.inject(action);
        return miss ?? (isRequest(action.fault) && !isOptional ? faults.untilDone() : undefined);
      }
      case 'heal':
      case 'restart':
      case 'resume':
      case 'start-clients':
        this.#isLeaderless = false;
        return this.#faults.endOn(action);
      case 'end':
        this.#isLeaderless = false;
        return this.#faults.endLabelled(action.labels);
      case 'elect':
        return this.#elect(action.node);
      case 'latency':
        return this.#tools.latency.set(action.rangeMs);
      case 'sleep':
        names.event = undefined;
        await context.sleep(action.ms);
        return undefined;
      case 'wait':
        return this.#wait(action);
      case 'converge':
        return (await this.#options.converge(names)) ?? untilRepaired(this.#tools);
      case 'quiet':
        return this.#quiet(action);
      case 'run-until':
      case 'run-for':
      case 'run-round-trips':
      case 'stall':
      case 'call':
      case 'resend':
      case 'converge-at':
      case 'serve':
      case 'fill':
      case 'release':
        throw new RangeError(`${action.kind} needs separate clocks`);
      default:
        return operations.run(action, names);
    }
  }

  async #quiet(action: ActionOf<'quiet'>): Promise<Miss | undefined> {
    const { context, faults } = this.#tools;
    const heal = async (): Promise<void> => {
      await this.#faults.endLabelled(undefined);
      await faults.endAll();
    };
    this.#names.event = undefined;
    // The phase must know the voters. And a store's node may need its peers to start, before the phase cuts it off.
    if (faults.hasOpenRequest || !context.guarantees.startsAlone) await heal();
    return (await this.#options.quiet(action, heal)) ? undefined : stalled('the nodes did not converge');
  }

  async #elect(node: Nodes): Promise<Miss | undefined> {
    const { plan, signal } = this.#tools.context;
    let result: Miss | undefined;
    for (const action of electionOf(node, plan.electionMs[1])) {
      const miss = await this.#withLeader(action);
      // One or two voters have no minority to isolate. The last action shows whether the node leads anyway.
      if (action.kind !== 'inject') result = miss ?? result;
      if (signal.aborted || (result !== undefined && result.kind !== 'unconfirmed')) break;
    }
    for (const name of electionNames) this.#names.forget(name);
    return result;
  }

  async #wait(action: ActionOf<'wait'>): Promise<Miss | undefined> {
    this.#names.event = this.#names.flow = undefined;
    // Two candidates are a matter of chance, so any of a scenario's attempts counts.
    const sinceNs = action.until === 'two-candidates' ? this.#beganNs : this.#sinceNs;
    const miss =
      missIfEmpty(this.#names, action.nodes) ?? (await waitFor(this.#tools, this.#names, action, sinceNs));
    // The same event must not end the next wait too.
    if (eventNames.some((name) => name === action.until))
      this.#sinceNs = this.#tools.context.recorder.timeNs();
    return miss;
  }

  /** Whether the action chooses nodes by their roles, or is a request to the leader. */
  #needsLeader(action: Action): boolean {
    switch (action.kind) {
      case 'let':
        return [action.selector, action.except ?? ''].some(dependsOnLeader);
      case 'inject':
        return (
          ['membership', 'transfer'].includes(action.fault.kind) || nodesOf(action).some(dependsOnLeader)
        );
      case 'send':
        return dependsOnLeader(action.at);
      case 'wait':
        return action.nodes === 'leader' && this.#tools.context.observer.leader === null;
      case 'restart':
        return this.#faults.unmatched(action.kind, action.nodes ?? '').some(dependsOnLeader);
      default:
        return false;
    }
  }
}

/** Runs a plan's scenarios and rounds one after another, on a recovered cluster. `FaultInjector` injects their faults. */
import { certainMembers } from '../../formats/history/configurations.ts';
import type { ScenarioProgress, NodeId } from '../../formats/history/history.ts';
import type { Feature } from '../../formats/plan/features.ts';
import {
  faultsOf,
  featuresOf,
  onlyTries,
  type PlayableScenario,
} from '../../formats/plan/scenario/plan-scenarios.ts';
import type { Clients } from '../clients.ts';
import { writesToFallBehind } from '../leave-behind.ts';
import type { QuietStep } from '../quiet-phase.ts';
import type { RunContext } from '../run-context.ts';
import type { Triggers } from '../triggers.ts';
import { aimByName } from './aim.ts';
import { RoundFaults, type Inject } from './faults.ts';
import { LastingLatency } from './lasting-latency.ts';
import { missed, stalled, type Miss } from './miss.ts';
import { Names } from './names.ts';
import { RoundOperations } from './operations.ts';
import { restoringChange } from './restore-voters.ts';
import { Round, type RoundResult } from './round.ts';
import { caughtUp, notCaptured, type RoundTools } from './waits.ts';
import { TimeBudget } from './time-budget.ts';
import { Watch } from './watch.ts';

interface Injector {
  readonly inject: Inject;
  readonly quiet: (step: QuietStep, heal?: () => Promise<void>) => Promise<boolean>;
  /** Requests an unfinished membership change again. */
  readonly settle: () => Promise<void>;
}

/** No round begins after this many stalls, which bounds the time of a run that does not stop at the first. */
const stallsMax = 3;
/** For how many election timeouts a member may lag, before a quiet phase collects evidence of it. */
const lagTimeouts = 3;
export class Rounds {
  readonly #tools: RoundTools;
  readonly #injector: Injector;
  readonly #budget: TimeBudget;
  /** Whether there has been no fault since the wait that ended the previous round. */
  #isRecovered = false;
  #extraSteps = 0;
  /** The numbers of missed writes that may make a node need a snapshot. One remains once it has. */
  #writesBehind: readonly number[];
  #hasInstalled = false;

  constructor(context: RunContext, clients: Clients, triggers: Triggers, injector: Injector) {
    const watch = new Watch(context);
    const latency = new LastingLatency(context);
    const faults = new RoundFaults(context, watch, injector.inject);
    this.#tools = {
      context,
      triggers,
      watch,
      faults,
      latency,
      operations: new RoundOperations(context, clients, watch, latency, faults),
    };
    this.#injector = injector;
    this.#budget = new TimeBudget(context);
    this.#writesBehind = writesToFallBehind(context);
    context.recorder.onEvent(({ process }) => (this.#isRecovered &&= process !== 'nemesis'));
  }

  /**
   * Runs a scenario of the plan. Resolves when its faults are healed, and the cluster has recovered.
   * @param isReplayed whether this is a replay of a run that had the scenario
   * @param isLast whether no scenario or step follows it
   */
  async run(scenario: PlayableScenario, isReplayed: boolean, isLast: boolean): Promise<void> {
    const { recorder } = this.#tools.context;
    if (!isReplayed && !this.#budget.admits(scenario)) {
      recorder.observe({
        f: 'scenario',
        value: { name: scenario.name, stage: 'skipped', reason: 'the time was used up (see test --time)' },
      });
      return;
    }
    const beganNs = recorder.timeNs();
    await this.#whenRecovered(async () => {
      const { stage } = await this.play(scenario);
      if (stage !== 'skipped' && featuresOf(scenario).includes('membership') && !isLast)
        await this.#restoreVoters();
    });
    this.#budget.charge(scenario, (recorder.timeNs() - beganNs) / 1e6);
  }

  /** Does the same for a round that is not written as a scenario. */
  runCustom(play: (tools: RoundTools) => Promise<void>): Promise<void> {
    return this.#whenRecovered(async () => {
      await play(this.#tools);
      await this.#tools.faults.endAll();
    });
  }

  async #whenRecovered(play: () => Promise<void>): Promise<void> {
    await this.#tools.triggers.listen();
    await this.#recover();
    if (!this.#mayGoOn) return;
    await play();
    await this.#recover();
  }

  /** Runs a scenario on the cluster as it is, heals its faults, and records whether it reached its state. */
  async play(scenario: PlayableScenario): Promise<ScenarioProgress> {
    const { name } = scenario;
    const { recorder } = this.#tools.context;
    await this.#tools.triggers.listen();
    const fallsBehind = faultsOf(scenario).some(({ kind }) => kind === 'fall-behind');
    // A generated plan does not know the nodes' features, so its episodes go without the lines that they cannot run.
    const essential = {
      ...scenario,
      actions: scenario.actions.filter(({ isOptional }) => !isOptional),
      changesJointly: false,
    };
    const reason = this.#whySkipped(
      featuresOf(scenario.fillsTime === true || onlyTries(scenario) ? essential : scenario),
      fallsBehind,
    );
    let value: ScenarioProgress = { name, stage: 'skipped', reason };
    if (reason === undefined) {
      const result = await (fallsBehind ? this.#untilInstalled(scenario) : this.#attempt(scenario));
      const stage = result?.kind === 'unconfirmed' ? 'unconfirmed' : 'missed';
      value =
        result === undefined
          ? { name, stage: 'reached' }
          : { name, stage, line: result.action.line, reason: result.reason };
    }
    recorder.observe({ f: 'scenario', value });
    return value;
  }

  /** Whether the current round restarts the node without a majority. */
  lacksMajority(node: NodeId): boolean {
    return this.#tools.faults.lacksMajority(node);
  }

  /** Whether the cluster is as fit for a further scenario as a new one: complete, and without a stall so far. */
  get isAsPlanned(): boolean {
    const { plan, configurations, controller, progress } = this.#tools.context;
    const { voters = [], learners = [] } = configurations.certain ?? {};
    return (
      this.#mayGoOn &&
      progress.unmet.length === 0 &&
      voters.length === plan.voters.length &&
      learners.length === 0 &&
      voters.every((node) => controller.isThere(node) && !controller.damaged.has(node))
    );
  }

  /** How many nodes can still join. */
  get spares(): number {
    return new Names(this.#tools.context, []).spares.length;
  }

  get #mayGoOn(): boolean {
    const { progress, signal } = this.#tools.context;
    return Math.max(progress.unmet.length, this.#tools.operations.timeouts) < stallsMax && !signal.aborted;
  }

  #whySkipped(features: readonly Feature[], fallsBehind: boolean): string | undefined {
    const { observer, guarantees, configurations, controller } = this.#tools.context;
    const listed = controller.running.flatMap((node) => observer.status(node)?.features ?? []);
    if (features.includes('rpc') && !this.#tools.triggers.seesMessages) return notCaptured;
    // A store may compact its log without reporting it.
    const missing = features.find(
      (feature) => !listed.includes(feature) && (feature !== 'snapshot' || guarantees.keepsSizeLimits),
    );
    if (missing !== undefined) return `the nodes lack the feature "${missing}"`;
    if (features.includes('membership') && configurations.certain === undefined)
      return 'an earlier membership change is unfinished';
    return fallsBehind && this.#writesBehind.length === 0
      ? 'no follower was seen to need a snapshot'
      : undefined;
  }

  /** Repeats the first scenario that needs a snapshot install with more and more missed writes, until it sees one. */
  async #untilInstalled(scenario: PlayableScenario): Promise<RoundResult> {
    const { observer, recorder, plan, guarantees } = this.#tools.context;
    for (let idSuffix = ''; ; idSuffix += ', again') {
      const sinceNs = recorder.timeNs();
      const result = await this.#attempt(scenario, idSuffix);
      this.#hasInstalled ||= plan.nodes.some((node) => observer.hasInstalled(node, sinceNs));
      const lacksInstall =
        result?.kind === 'missed' &&
        result.action.kind === 'wait' &&
        result.action.until === 'installs-snapshot';
      if (!lacksInstall || this.#hasInstalled || guarantees.keepsSizeLimits) return result;
      this.#writesBehind = this.#writesBehind.slice(1);
      await this.#recover();
      if (this.#writesBehind.length === 0 || !this.#mayGoOn) return result;
    }
  }

  async #attempt(scenario: PlayableScenario, idSuffix = ''): Promise<RoundResult> {
    const result = await new Round(this.#tools, {
      scenario,
      idSuffix,
      writesBehind: this.#writesBehind[0] ?? 1,
      converge: (names) => this.#converge(names),
      quiet: ({ kind, target, stableMs }, heal) =>
        this.#injector.quiet({ id: this.#extraId(kind), fault: { kind, target, stableMs } }, heal),
    }).run();
    await this.#tools.faults.endAll();
    await this.#tools.latency.clear();
    return result;
  }

  async #recover(): Promise<void> {
    if (this.#isRecovered || !this.#mayGoOn) return;
    await this.#converge(new Names(this.#tools.context, []));
    this.#isRecovered = true;
  }

  /** Waits until the leader accepts a write, and the members follow it. An election would hide one that is stuck. */
  async #converge(names: Names): Promise<Miss | undefined> {
    const { context, operations, watch, faults } = this.#tools;
    const { observer, controller, plan, configurations } = context;
    if (plan.workload.readOnly === true) return missed('the clients may not write');
    const unwritten = await operations.perform({ f: 'write', at: 'leader' }, names);
    if (unwritten?.kind === 'stalled') return unwritten;
    const members = certainMembers(configurations.possible).filter(
      (node) => controller.isThere(node) && !controller.damaged.has(node),
    );
    const hasCaughtUp = caughtUp(context, members);
    const hasOneTerm = (): boolean => new Set(members.map((node) => observer.status(node)?.term)).size === 1;
    if (
      unwritten === undefined &&
      (await watch.until(() => hasCaughtUp() && hasOneTerm(), lagTimeouts * plan.electionMs[1]))
    )
      return undefined;
    const reason = unwritten?.reason ?? 'a member did not catch up with the leader';
    if (faults.impairsNodes || plan.scenarios === undefined) return missed(reason);
    const fault = { kind: 'quiet', target: 'all', stableMs: 1 } as const;
    return (await this.#injector.quiet({ id: this.#extraId('converge'), fault }))
      ? undefined
      : stalled(reason);
  }

  async #restoreVoters(): Promise<void> {
    const { context, faults } = this.#tools;
    const names = new Names(context, []);
    if (context.configurations.certain === undefined && this.#mayGoOn) await this.#injector.settle();
    while (restoringChange(context, names) !== undefined && this.#mayGoOn) {
      await this.#recover();
      const fault = restoringChange(context, names);
      const aimed = fault && aimByName(context, names, fault, [fault.target], 0);
      if (aimed === undefined || 'reason' in aimed) return;
      await faults.begin({ id: this.#extraId('restore') }, aimed);
      const miss = await faults.untilDone();
      await faults.endAll();
      if (miss !== undefined) return;
    }
  }

  #extraId(purpose: string): string {
    this.#extraSteps += 1;
    return `${purpose}-${this.#extraSteps}`;
  }
}

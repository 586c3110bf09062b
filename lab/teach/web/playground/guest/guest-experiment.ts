/** A cluster of a student's node that the user controls. */
import { factsOf, type Facts } from '../../../../check/facts/facts.ts';
import { messages } from '../../../../check/properties/messages.ts';
import { raftRules } from '../../../../check/rules/rules.ts';
import { detailsOf } from '../../../../check/violation-formats.ts';
import { isClientEvent } from '../../../../formats/history/operations.ts';
import type { DiagramMark } from '../../../../explain/diagram/moment.ts';
import type { GuestProgram } from '../../../sim/guest/guest.ts';
import { programCluster } from '../../../sim/program/program-cluster.ts';
import type { SimCluster } from '../../../../sim/cluster/sim-cluster.ts';
import type { WorldEvent } from '../../../../sim/world/world-event.ts';
import { requireNoForbiddenCall, requireWithinLimits } from '../../../sim/program/guest-errors.ts';
import { excerptOf, sourcesOf } from '../../../../explain/marks/source-lines.ts';
import type { Setup, TimedAction } from '../actions.ts';
import { conditions, ManualRun, planOf } from '../manual-run.ts';
import { GuestWatcher } from './guest-watcher.ts';
import type { NodeProblem, LiveUpdate } from './progress.ts';
import { completedBy, missingStep } from './unfinished.ts';

/** The monitor reads the whole run each time. So it waits this long if there have only been heartbeats. */
const quietCheckNs = 500e6;

export class GuestExperiment extends ManualRun {
  readonly #program: GuestProgram;
  readonly #passedStep: string | undefined;
  readonly #cluster: SimCluster;
  readonly #watcher: GuestWatcher;
  readonly #marks: DiagramMark[] = [];
  #takenHistory = 0;
  #checkedNs = 0;
  #isStepping = false;

  /**
   * @param passedStep the last step of the tutorial that the student has passed
   * @throws SimulationError
   */
  constructor(
    program: GuestProgram,
    passedStep: string | undefined,
    setup: Setup,
    acts: readonly TimedAction[] = [],
  ) {
    requireNoForbiddenCall(program);
    const plan = planOf(setup);
    const cluster = programCluster({ ...plan, program, conditions, stalls: 'none', inspects: true });
    super(setup, acts, cluster);
    this.#program = program;
    this.#passedStep = passedStep;
    this.#cluster = cluster;
    this.#watcher = new GuestWatcher(plan);
    cluster.onEvent((event, atNs) => this.#see(event, atNs));
  }

  /** Stops exactly at the next message, so that an action at that time needs no replay. */
  async stepTo(untilNs: number): Promise<void> {
    this.#isStepping = true;
    await this.runTo(untilNs).finally(() => (this.#isStepping = false));
  }

  /**
   * Checks the rules, and returns what has happened since the last call.
   * @throws SimulationError if a node has exceeded a limit
   */
  takeProgress(): LiveUpdate {
    requireWithinLimits(this.#program, this.#cluster.limit);
    const isUnchecked = !this.#hasEvidence();
    if (!isUnchecked) this.#checkRules();
    const { events, prints, features } = this.#watcher;
    const requests = this.history.slice(this.#takenHistory).filter(isClientEvent);
    this.#takenHistory = this.history.length;
    return {
      nowNs: this.nowNs,
      digest: this.digest,
      alerts: { ...this.alerts },
      problems: this.#problems(),
      isUnchecked,
      features: [...features],
      events: events.splice(0),
      marks: this.#marks.splice(0),
      requests,
      prints: prints.splice(0),
    };
  }

  protected mark(mark: DiagramMark): void {
    this.#marks.push(mark);
    const { client } = this.alerts;
    if (client === undefined) return;
    const untilStep = missingStep(this.#facts(), client.atNs, completedBy.reads, this.#passedStep);
    this.alerts.client = { ...client, untilStep };
  }

  protected switchRule(): void {
    throw new Error('only the reference node has rules that can be disabled');
  }

  #see(event: WorldEvent, atNs: number): void {
    this.#watcher.see(event, atNs);
    if (this.#isStepping && ['sent-line', 'delivered', 'lost'].includes(event.kind))
      this.#cluster.clock.interrupt();
  }

  /**
   * The monitor does not get an invalid message, and would miss it as a vote or an acknowledgement. Nor can it know a
   * configuration that a leader uses before it has sent it, as a sole voter may do for ever.
   */
  #hasEvidence(): boolean {
    const voters = this.context.configurations.certain?.voters ?? [];
    return this.#watcher.invalid.message === undefined && voters.length > 1;
  }

  #checkRules(): void {
    const isDue = this.#watcher.newsNs > this.#checkedNs || this.nowNs >= this.#checkedNs + quietCheckNs;
    if (!isDue || this.alerts.rule !== undefined) return;
    this.#checkedNs = this.nowNs;
    const facts = this.#facts();
    const result = messages(facts);
    const [evidence] = result.outcome === 'failed' ? result.evidence : [];
    const details = detailsOf(evidence);
    if (evidence?.rule === undefined || details === undefined) return;
    const { node, atNs = this.nowNs } = details;
    const { says, source, step } = raftRules[evidence.rule];
    const untilStep = missingStep(facts, atNs, step, this.#passedStep);
    this.alerts.rule = {
      atNs,
      message: `${details.says} ${says}`,
      source,
      ruleName: evidence.rule,
      untilStep,
    };
    this.#marks.push({ node, atNs, kind: 'rule' });
  }

  #facts(): Facts {
    const run = { plan: this.context.plan, history: this.history, messages: this.#cluster.observed.messages };
    // A guest's messages are captured whichever features it lists.
    return { ...factsOf(run), features: new Set([...this.#watcher.features, 'rpc']) };
  }

  #problems(): NodeProblem[] {
    const { status, message } = this.#watcher.invalid;
    const invalid = [
      ['invalidStatus', status],
      ['invalidMessage', message],
    ] as const;
    return [
      ...this.#cluster.observed.crashes.map(({ stack, ...crash }): NodeProblem => {
        const at = stack?.frames[0];
        const location = at && { ...at, excerpt: excerptOf(sourcesOf(this.#program.sources), at) };
        return { kind: 'crash', ...crash, location };
      }),
      ...invalid.flatMap(([kind, found]) =>
        found === undefined ? [] : { kind, node: found.node, atNs: found.atNs, message: found.text },
      ),
    ];
  }
}

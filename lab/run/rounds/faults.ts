import { isQuorum, possibleVoters } from '../../formats/history/configurations.ts';
import type { HistoryEvent, LinkRule, NodeId } from '../../formats/history/history.ts';
import {
  affectsDisks,
  affectsLinks,
  blocksNode,
  durationMsMax,
  faultTraits,
  impairsNodes,
  isRequest,
  killsNodes,
  restartsNodes,
  type Step,
} from '../../formats/plan/plan.ts';
import { fallbackId } from '../nemesis/disks.ts';
import { cannotHold } from '../nemesis/held-connection.ts';
import type { RunContext } from '../run-context.ts';
import type { Trigger } from '../triggers.ts';
import type { AimedFault } from './aim.ts';
import { missed, unconfirmed, type Miss } from './miss.ts';
import type { Watch } from './watch.ts';

export type Inject = (step: Step, trigger: Trigger, signal: AbortSignal) => Promise<void>;

interface RoundFault {
  readonly step: Step;
  readonly healing: AbortController;
  over: Promise<void>;
  state: 'begun' | 'in-force' | 'over';
  nodes: readonly NodeId[];
  rules: readonly LinkRule[];
  miss: Miss | undefined;
}

const isEnding = ({ healing, state }: RoundFault): boolean => healing.signal.aborted && state !== 'over';
const restartedBy = ({ step, nodes }: RoundFault): readonly NodeId[] =>
  restartsNodes(step.fault) ? nodes : [];

/** How long a scenario waits for a request. It may need the scenario's other faults to end. */
const requestWithinMs = 20_000;
/**
 * How long the next fault waits for one kill or start. A node may be unable to start until another fault ends, so
 * this must be well below the time that a node is allowed for starting.
 */
export const nodeWaitMsMax = 3_000;

/** Begins and ends the faults of the current round, and follows them in the history. */
export class RoundFaults {
  all: RoundFault[] = [];
  readonly #context: RunContext;
  readonly #watch: Watch;
  readonly #inject: Inject;

  constructor(context: RunContext, watch: Watch, inject: Inject) {
    this.#context = context;
    this.#watch = watch;
    this.#inject = inject;
    context.recorder.onEvent((event) => this.#see(event));
  }

  get impairsNodes(): boolean {
    return this.all.some(({ step, state }) => state !== 'over' && impairsNodes(step.fault));
  }

  get hasOpenRequest(): boolean {
    return this.all.some(({ step, state }) => state === 'begun' && isRequest(step.fault));
  }

  /** Whether a node is still starting, although `end` has returned. */
  get isRestarting(): boolean {
    return this.all.some(isEnding);
  }

  lacksMajority(node: NodeId): boolean {
    return this.isRestarting && !this.#reachesMajority(node);
  }

  /** Whether a partition blocks the link between two nodes, in either direction. */
  isCut(one: NodeId, other: NodeId): boolean {
    return this.all
      .filter(({ step, state }) => state !== 'over' && faultTraits[step.fault.kind].targets === 'partitioned')
      .flatMap(({ rules }) => rules)
      .some(({ flow: { from, to } }) => (from === one && to === other) || (from === other && to === one));
  }

  /** Resolves when the fault is active. A request is only sent, because it may need a later action to succeed. */
  async begin(
    planned: Pick<Step, 'id' | 'round'>,
    { fault, trigger }: AimedFault,
  ): Promise<Miss | undefined> {
    const { ending, forMsMax = durationMsMax } = faultTraits[fault.kind];
    const step = { ...planned, afterMs: 0, fault, forMs: ending === 'instant' ? 1 : forMsMax };
    const begun: RoundFault = {
      step,
      healing: new AbortController(),
      over: Promise.resolve(),
      state: 'begun',
      nodes: [],
      rules: [],
      miss: undefined,
    };
    this.all.push(begun);
    begun.over = this.#inject(step, trigger, AbortSignal.any([this.#context.signal, begun.healing.signal]))
      .catch((error: unknown) => this.#context.fail(error))
      .finally(() => {
        begun.state = 'over';
        this.#watch.notify();
      });
    if (impairsNodes(fault)) await this.#watch.until(() => begun.state !== 'begun', Infinity);
    return begun.miss;
  }

  /** Waits until the latest request has been carried out. */
  async untilDone(withinMs?: number): Promise<Miss | undefined> {
    const request = this.all.findLast(({ step }) => isRequest(step.fault));
    if (request === undefined) return missed('nothing was requested');
    const endsItself = request.step.fault.kind === 'fall-behind';
    // Without a limit here, those of the operator and of the fault apply.
    const limitMs = withinMs ?? (this.impairsNodes && !endsItself ? requestWithinMs : Infinity);
    const isDone = await this.#watch.until(
      () => (endsItself ? request.state === 'over' : request.state !== 'begun'),
      limitMs,
    );
    return isDone ? request.miss : missed(`the request was not done after ${limitMs / 1_000} s`);
  }

  /**
   * Heals these faults. Some nodes become ready only once they have a leader. So the wait is short for a node that
   * cannot reach a majority, and the call that brings the majority back waits for it again.
   */
  async end(ids: readonly string[]): Promise<Miss | undefined> {
    const { controller } = this.#context;
    const own = this.all.filter(({ step }) => ids.includes(step.id));
    for (const { healing } of own) healing.abort('healed');
    const ending = this.all.filter(isEnding);
    const due = ending.filter((fault) => restartedBy(fault).every((node) => this.#reachesMajority(node)));
    await this.#watch.until(() => !due.some(isEnding), Infinity);
    await this.#watch.until(() => !own.some(isEnding), nodeWaitMsMax);
    const lost = ending.flatMap(restartedBy).find((node) => controller.state(node) === 'lost');
    if (lost === undefined) return undefined;
    const advice = controller.damaged.has(lost)
      ? ', which a damaged node need not; "try restart" allows that'
      : '';
    return missed(`${lost} did not start${advice}`);
  }

  async endAll(): Promise<void> {
    for (const { healing } of this.all) healing.abort('healed');
    await Promise.all(this.all.map(({ over }) => over));
    this.all = [];
  }

  /** Under a partial partition, a node may reach a majority but not its leader, so this is false. */
  #reachesMajority(node: NodeId): boolean {
    const { possible } = this.#context.configurations;
    const votersOf = (from: NodeId): NodeId[] =>
      possibleVoters(possible).filter((voter) => !this.#unreachableFrom(from).includes(voter));
    const reached = votersOf(node);
    return (
      isQuorum(possible, (voter) => reached.includes(voter)) &&
      reached.every((peer) => votersOf(peer).join() === reached.join())
    );
  }

  #unreachableFrom(node: NodeId): NodeId[] {
    return this.all
      .filter(({ state, healing }) => state !== 'over' && !healing.signal.aborted)
      .flatMap(({ step, nodes, rules }) =>
        killsNodes(step.fault) || blocksNode(step.fault)
          ? nodes
          : rules.flatMap(({ flow: { from, to } }) => (from === node ? to : to === node ? from : [])),
      );
  }

  #see(event: HistoryEvent): void {
    if (event.process !== 'nemesis' && event.f !== 'take-snapshot') return;
    const fault = this.all.find(({ step: { id } }) => [id, fallbackId(id)].includes(event.value.step));
    if (fault === undefined) return;
    if (event.process === 'operator') {
      // A node may have nothing to add to the snapshot that it has just taken by itself.
      if (event.error !== undefined) fault.miss = unconfirmed(`${event.node} responded with ${event.error}`);
      return;
    }
    const { stage, nodes, rules, reason = '' } = event.value;
    fault.nodes = nodes;
    if (stage === 'skipped')
      fault.miss = (affectsDisks(fault.step.fault) || reason === cannotHold ? unconfirmed : missed)(reason);
    if (stage !== 'in-force') return;
    fault.state = 'in-force';
    fault.rules = rules;
    if (affectsLinks(fault.step.fault) && rules.length === 0) fault.miss = missed('it affects no link');
    this.#watch.notify();
  }
}

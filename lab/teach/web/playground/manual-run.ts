/**
 * A simulated cluster that the user controls, whichever nodes it runs. The same setup and the same actions always
 * produce the same run.
 */
import { registersMonitor } from '@raft-lab/workloads';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import type { LinkRule } from '../../../network/links.ts';
import { isClientEvent } from '../../../formats/history/operations.ts';
import type { HistoryEvent, NodeId } from '../../../formats/history/history.ts';
import { generatePlan } from '../../../formats/plan/generate/generate-plan.ts';
import type { Plan } from '../../../formats/plan/plan.ts';
import { Clients } from '../../../run/clients.ts';
import { Operator } from '../../../run/operator.ts';
import { Recorder } from '../../../run/recorder.ts';
import { RunContext } from '../../../run/run-context.ts';
import type { DiagramMark } from '../../../explain/diagram/moment.ts';
import type { SimCluster } from '../../../sim/cluster/sim-cluster.ts';
import { RunDigest } from '../../../sim/world/run-digest.ts';
import { realConditions, type SimulatedConditions } from '../../../sim/world/conditions.ts';
import { nsPerMs } from '../../../sim/world/virtual-time.ts';
import { factsOf } from '../../../check/facts/facts.ts';
import { linearizable } from '../../../check/properties/linearizable.ts';
import type { PlaygroundAction, Setup, TimedAction } from './actions.ts';
import { inNs, nodeNames } from './setup.ts';

/** The first violation of a Raft rule, or the first violation of linearizability. */
export interface Alert {
  readonly atNs: number;
  readonly message: string;
  readonly source?: string;
  /** The violated rule. Absent for a linearizability violation. */
  readonly ruleName?: string;
  /** Set for a student's node that may do this until it has passed this step of the tutorial. */
  readonly untilStep?: string | undefined;
}

export interface Alerts {
  rule: Alert | undefined;
  client: Alert | undefined;
}

/** The heartbeat interval and the network delay are long enough for the user to watch messages in flight. */
const heartbeatMs = 100;
export const conditions: SimulatedConditions = {
  ...realConditions,
  network: { ...realConditions.network, delayMs: [8, 4] },
  killDuringWrite: 0,
  startMs: [20, 60],
};
const blackHole = { kind: 'black-hole' } as const;
const slowed = { kind: 'latency', latencyMs: 150, jitterMs: 0 } as const;

export abstract class ManualRun {
  readonly setup: Setup;
  readonly acts: TimedAction[] = [];
  readonly alerts: Alerts = { rule: undefined, client: undefined };
  nowNs = 0;
  protected readonly context: RunContext;
  protected readonly runDigest = new RunDigest();
  /** The actions that are still to be performed when an earlier experiment is replayed. */
  readonly #scheduled: TimedAction[];
  /** The error of a failed action. The next call to `runTo` throws it. */
  #failure: Error | undefined;
  readonly #cluster: SimCluster;
  readonly #clients: Clients;
  readonly #operator: Operator;
  readonly #ended = new AbortController();

  /** Call `runTo` at once, because the clock runs freely until then. */
  constructor(setup: Setup, acts: readonly TimedAction[], cluster: SimCluster) {
    this.setup = setup;
    this.#scheduled = [...acts];
    this.#cluster = cluster;
    const plan = planOf(setup);
    const recorder = new Recorder(() => this.#cluster.clock.nowNs(), {
      append: (line) => this.runDigest.text(line),
      close: () => Promise.resolve(),
    });
    this.#checkResponses(recorder, plan);
    const stopWith = (): void => undefined;
    const { signal } = this.#ended;
    this.context = new RunContext({ plan, cluster: this.#cluster, recorder, signal, stopWith });
    this.#clients = new Clients(this.context);
    this.#operator = new Operator(this.context);
    // Start the non-voters too, so that they can be added later.
    for (const node of nodeNames) void this.context.controller.start(node);
    void this.context.observer.observe(signal);
    if (setup.rate > 0) void this.#clients.work(plan.workload, signal);
  }

  get history(): readonly HistoryEvent[] {
    return this.context.recorder.events;
  }

  /** A hash of the run so far. Identical runs have the same digest. */
  get digest(): string {
    return this.runDigest.hash;
  }

  /**
   * Advances virtual time, and performs the scheduled actions on the way.
   * @throws Error if an action failed; each failure is thrown only once
   */
  async runTo(untilNs: number): Promise<void> {
    const { clock } = this.#cluster;
    for (let next = this.#scheduled[0]; next !== undefined; next = this.#scheduled[0]) {
      const atNs = inNs(next.atMs);
      if (atNs > untilNs) break;
      this.#scheduled.shift();
      await clock.runTo(atNs);
      this.nowNs = atNs;
      this.do(next.act);
    }
    await clock.runTo(untilNs);
    this.nowNs = clock.nowNs();
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure;
  }

  /** Performs an action at the current virtual time. Its effects appear when time advances. */
  do(act: PlaygroundAction): void {
    this.acts.push({ atMs: this.nowNs / nsPerMs, act });
    this.#perform(act).catch((error: unknown) => {
      // Ignore the error for cutting a link that is already cut, or healing one that is not.
      const isRepeated = error instanceof LabError && error.code === 'links';
      if (!isRepeated && !this.#ended.signal.aborted)
        this.#failure ??= new Error(`the action "${act.do}" failed: ${messageOf(error)}`, { cause: error });
    });
  }

  end(): void {
    this.#ended.abort();
    void this.#cluster[Symbol.asyncDispose]();
  }

  protected abstract mark(mark: DiagramMark): void;

  /** @param rule the name of the mutant that violates the rule */
  protected abstract switchRule(rule: string, isEnabled: boolean): void;

  async #perform(act: PlaygroundAction): Promise<void> {
    const { controller } = this.context;
    const { links } = this.#cluster;
    switch (act.do) {
      case 'write':
        return this.#sendRequest(act.node, { f: 'write', key: act.key, value: act.value });
      case 'read':
        return this.#sendRequest(act.node, { f: 'read', key: act.key });
      case 'cut':
        return links.impose(linkName(act.link), rulesOn(act.link, blackHole, act.oneWay));
      case 'slow':
        return links.impose(linkName(act.link), rulesOn(act.link, slowed));
      case 'heal':
        return links.lift(linkName(act.link));
      case 'isolate': {
        const others = nodeNames.filter((node) => node !== act.node);
        return links.impose(
          act.node,
          others.flatMap((node) => rulesOn([act.node, node], blackHole)),
        );
      }
      case 'rejoin':
        return links.lift(act.node);
      case 'cut-power':
        return controller.cutPower(act.node);
      case 'start':
        controller.allowRestart(act.node);
        return controller.start(act.node);
      case 'kill':
      case 'pause':
      case 'resume':
        return controller[act.do](act.node);
      case 'snapshot':
        return this.#operator.takeSnapshot('by hand', act.node);
      case 'lead':
        await this.#operator.transferLeadership('by hand', act.node);
        return;
      case 'voters': {
        const wanted = nodeNames.map(
          (node) => [node, act.nodes.includes(node) ? 'voter' : 'outside'] as const,
        );
        await this.#operator.change('by hand', () => new Map(wanted));
        return;
      }
      case 'break':
      case 'mend':
        this.switchRule(act.rule, act.do === 'mend');
    }
  }

  async #sendRequest(node: NodeId, request: Parameters<ReturnType<Clients['visitor']>>[0]): Promise<void> {
    // A client has at most one outstanding request, so every request gets a new client.
    await this.#clients.visitor()(request, node);
  }

  /** Checks linearizability after every response, and raises an alert for the first violation. */
  #checkResponses(recorder: Recorder, plan: Plan): void {
    const monitor = registersMonitor();
    recorder.onEvent((event) => {
      if (this.alerts.client !== undefined || !isClientEvent(event) || monitor.see(event) === undefined)
        return;
      const { evidence } = linearizable(factsOf({ plan, history: recorder.events }));
      this.alerts.client = { atNs: event.time, message: evidence[0]?.summary ?? '' };
      this.mark({ node: event.node, atNs: event.time, kind: 'client' });
    });
  }
}

export function planOf({ seed, rate, voters, snapshotEntries = 40, electionMs = [400, 800] }: Setup): Plan {
  const plan = generatePlan({
    seed,
    nodes: nodeNames.length,
    durationMs: 1_000,
    kinds: [],
    rate: Math.max(rate, 1),
    keys: 2,
  });
  return { ...plan, nodes: [...nodeNames], voters, heartbeatMs, electionMs, snapshotEntries };
}

function linkName(link: readonly string[]): string {
  return link.toSorted().join('~');
}

function rulesOn(
  [from, to]: readonly [NodeId, NodeId],
  effect: LinkRule['effect'],
  isOneWay = false,
): LinkRule[] {
  const there = { flow: { from, to }, effect };
  return isOneWay ? [there] : [there, { flow: { from: to, to: from }, effect }];
}

/**
 * A simulated cluster that the user controls. The same setup and the same actions always produce the same
 * run.
 */
import { registersMonitor } from '@raft-lab/workloads';
import { LabError, messageOf } from '../../support/lab-error.ts';
import type { LinkRule } from '../../network/links.ts';
import { isClientEvent } from '../../formats/history/operations.ts';
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { mutantImplementations } from '../mutant-implementations.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { Clients } from '../../run/clients.ts';
import { Operator } from '../../run/operator.ts';
import { Recorder } from '../../run/recorder.ts';
import { RunContext } from '../../run/run-context.ts';
import { Moments } from '../moments.ts';
import { RunDigest } from '../run-digest.ts';
import { realConditions, type Conditions } from '../world/conditions.ts';
import { SimCluster } from '../world/sim-cluster.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { ChangedNode } from '../world/world.ts';
import { factsOf } from '../../check/facts/facts.ts';
import { linearizable } from '../../check/properties/linearizable.ts';
import { raftRules } from '../../check/rules/rules.ts';
import type { Action, Setup, TimedAction } from './actions.ts';

/** The first violation of a Raft rule, or the first violation of linearizability. */
export interface Alert {
  readonly atNs: number;
  readonly message: string;
  readonly source?: string;
  /** The violated rule. Absent for a linearizability violation. */
  readonly ruleName?: string;
}

export interface Alerts {
  rule: Alert | undefined;
  client: Alert | undefined;
}

export const nodeNames: readonly NodeId[] = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** The heartbeat interval and the network delay are long enough for the user to watch messages in flight. */
const heartbeatMs = 100;
const conditions: Conditions = {
  ...realConditions,
  network: { ...realConditions.network, delayMs: [8, 4] },
  killDuringWrite: 0,
  startMs: [20, 60],
};
const blackHole = { kind: 'black-hole' } as const;
const slowed = { kind: 'latency', latencyMs: 150, jitterMs: 0 } as const;

export class Experiment {
  readonly setup: Setup;
  readonly moments = new Moments(nodeNames);
  readonly acts: TimedAction[] = [];
  /**
   * The Raft rules that the user has disabled. Each rule is stored as the name of a mutant: a faulty node
   * that breaks this rule.
   */
  readonly disabledRules = new Set<string>();
  readonly alerts: Alerts = { rule: undefined, client: undefined };
  nowNs = 0;
  /** The actions that are still to be performed when an earlier experiment is replayed. */
  readonly #scheduled: TimedAction[];
  /** The error of a failed action. The next call to `runTo` throws it. */
  #failure: Error | undefined;
  readonly #cluster: SimCluster;
  readonly #context: RunContext;
  readonly #clients: Clients;
  readonly #operator: Operator;
  readonly #digest = new RunDigest();
  readonly #ended = new AbortController();
  readonly #rules: SimCluster['rules'];

  /** @param changed what the nodes run if the setup names no mutant; by default, the reference node */
  constructor(setup: Setup, acts: readonly TimedAction[] = [], changed?: ChangedNode) {
    this.setup = setup;
    this.#scheduled = [...acts];
    const plan = planOf(setup);
    const { mutant, entriesMax = Infinity, flushMs = 2 } = setup;
    const { network, disk } = conditions;
    this.#cluster = new SimCluster({
      ...plan,
      conditions: {
        ...conditions,
        network: { ...network, appendEntriesMax: entriesMax },
        disk: { ...disk, flushMs: [flushMs, 1] },
      },
      keepGoing: true,
      mutant: mutant === undefined ? changed : mutantNamed(mutant),
    });
    this.#rules = { ...this.#cluster.rules };
    this.#cluster.onEvent((event, atNs) => {
      this.moments.take(event, atNs);
      this.#digest.event(event, atNs);
      if (event.kind !== 'violation' || event.rule === 'core') return;
      const { says, source } = raftRules[event.rule];
      this.alerts.rule ??= { atNs, message: `${event.message} ${says}`, source, ruleName: event.rule };
    });
    const recorder = new Recorder(() => this.#cluster.clock.nowNs(), {
      append: (line) => this.#digest.text(line),
      close: () => Promise.resolve(),
    });
    this.#checkResponses(recorder, plan);
    const stopWith = (): void => undefined;
    const { signal } = this.#ended;
    this.#context = new RunContext({ plan, cluster: this.#cluster, recorder, signal, stopWith });
    this.#clients = new Clients(this.#context);
    this.#operator = new Operator(this.#context);
    // Start the non-voters too, so that they can be added later.
    for (const node of nodeNames) void this.#context.keeper.start(node);
    void this.#context.observer.observe(signal);
    if (setup.rate > 0) void this.#clients.work(plan.workload, signal);
  }

  get history(): readonly HistoryEvent[] {
    return this.#context.recorder.events;
  }

  /** A hash of the run so far. Identical runs have the same digest. */
  get digest(): string {
    return this.#digest.hash;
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
    this.nowNs = Math.max(this.nowNs, untilNs);
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure;
  }

  /** Performs an action at the current virtual time. Its effects appear when time advances. */
  do(act: Action): void {
    this.acts.push({ atMs: this.nowNs / nsPerMs, act });
    this.#perform(act).catch((error: unknown) => {
      // Ignore the error for cutting a link that is already cut, or healing one that is not.
      const isRepeated = error instanceof LabError && error.code === 'links';
      if (!isRepeated && !this.#ended.signal.aborted)
        this.#failure ??= new Error(`the action "${act.do}" failed: ${messageOf(error)}`, { cause: error });
    });
  }

  /**
   * Returns a new experiment that replays this one up to `untilNs`. The user can then continue it with
   * different actions.
   */
  async fork(untilNs: number): Promise<Experiment> {
    const earlier = this.acts.filter(({ atMs }) => inNs(atMs) <= untilNs);
    const copy = new Experiment(this.setup, earlier);
    await copy.runTo(untilNs);
    return copy;
  }

  end(): void {
    this.#ended.abort();
    void this.#cluster[Symbol.asyncDispose]();
  }

  async #perform(act: Action): Promise<void> {
    const { keeper } = this.#context;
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
        return keeper.cutPower(act.node);
      case 'kill':
      case 'start':
      case 'pause':
      case 'resume':
        return keeper[act.do](act.node);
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
      case 'mend': {
        if (act.do === 'break') this.disabledRules.add(act.rule);
        else this.disabledRules.delete(act.rule);
        const disabledRules = [...this.disabledRules].map(
          (name) => mutantImplementations.get(mutantNamed(name).name)?.rules,
        );
        Object.assign(this.#cluster.rules, this.#rules, ...disabledRules);
      }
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
      this.moments.mark({ node: event.node, atNs: event.time, kind: 'client' });
    });
  }
}

/** Converts milliseconds, which may be fractional, to whole nanoseconds. */
export function inNs(atMs: number): number {
  return Math.round(atMs * nsPerMs);
}

function planOf({ seed, rate, voters, snapshotEntries = 40, electionMs = [400, 800] }: Setup): Plan {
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

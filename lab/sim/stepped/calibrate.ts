/** Finds out whether real nodes follow the lab's clocks, whether the lab holds all their messages, and how they vote. */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseScenario, scenarioFrom } from '../../scenario/parse-scenario.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { ClockedExecutor, tickMs } from '../clocked/executor.ts';
import { LineRunner } from '../clocked/line-runner.ts';
import type { RealCluster } from './real-cluster.ts';

/** The nodes stand still for an election timeout of real time, but at most this. Their heartbeats show sooner. */
const standstillMsMax = 1_000;
/** A candidate whose votes are granted at once has won this long after its timeout. */
const electionMs = 150;

const remedies = {
  idle: 'Let each thread sleep or wait when it has nothing to do.',
  time: 'To give it more, run verify --stage scenarios --thorough.',
  crash: 'The other stages show whether that also happens with real clocks.',
  timers: 'Measure time with the clock, sleeps and timed waits, and not with signals or the cycle counter.',
  links: "Send Raft's messages over TCP, to the addresses that the lab assigns to the peers.",
  status: 'Report "role" and "term" in the status.',
  basics: 'If the other stages pass, check that the nodes use the timeouts that the lab assigns.',
};

export interface Calibration {
  readonly features: readonly string[];
  /** See `KnownElections`. It is undefined if the calibration did not get that far. */
  readonly loyalMs: number | undefined;
  readonly hasElected: boolean;
  /** Whether a first leader has committed a write. */
  readonly hasCommitted: boolean;
  /** Why the lab does not control the nodes. The reason is a clause. */
  readonly problem: (Skip & { readonly mayBeChance?: true }) | undefined;
}

/** Harm ends the calibration without a problem, because a scenario will show it again. */
export class Calibrator {
  readonly #cluster: RealCluster;
  readonly #executor: ClockedExecutor;
  readonly #runner: LineRunner;
  /** The nodes besides n1 and n2. */
  readonly #voters: readonly string[];
  #loyalMs: number | undefined;
  #missed: string | undefined;

  constructor(cluster: RealCluster, nodes: number) {
    this.#cluster = cluster;
    this.#executor = new ClockedExecutor(cluster, scenarioFrom({ clocks: 'separate', nodes }, ['converge']));
    this.#runner = new LineRunner(this.#executor);
    this.#voters = this.#executor.nodes.slice(2).map(({ id }) => id);
  }

  /** @param shortestMs the shortest election timeout, unless an earlier calibration has shown how loyal the voters are */
  async run(shortestMs: number | undefined): Promise<Calibration> {
    const problem = await this.#findProblem(shortestMs);
    const hasCommitted = this.#executor.writes[0]?.outcome === 'acknowledged';
    return {
      features: this.#executor.features,
      loyalMs: this.#loyalMs,
      hasElected: this.#executor.ledTerm > 0,
      hasCommitted,
      problem,
    };
  }

  async #findProblem(shortestMs: number | undefined): Promise<Calibration['problem']> {
    const executor = this.#executor;
    const majority = `n2 with ${this.#voters.join(' ')}`;
    for (const node of executor.nodes) await executor.start(node);
    await this.#play('elect n1 with all', 'send 1 write to n1', 'run n1 with all until commits');
    const moving = executor.ending() === undefined ? await this.#whatMoves() : undefined;
    if (moving !== undefined) return moving;
    if (shortestMs !== undefined) await this.#measureLoyalty(shortestMs, majority);
    await this.#play(`elect ${majority}`, 'send 1 write to n2', `run ${majority} until commits`);
    await executor.node('n1').refresh();
    return this.#conclusion();
  }

  #conclusion(): Calibration['problem'] {
    const executor = this.#executor;
    const { harm, limit } = executor.ending() ?? {};
    const clause = (sentence: string): string => sentence.replace(/\.$/, '');
    if (limit !== undefined)
      return {
        reason: clause(limit.message),
        remedy: remedies[limit.kind === 'stuck' ? 'idle' : limit.kind === 'slow' ? 'time' : 'timers'],
      };
    if (harm?.kind === 'crash')
      return { reason: `on the lab's clock, ${clause(harm.seen)}`, remedy: remedies.crash };
    if (harm !== undefined) return undefined;
    if (executor.nodes.every(({ status }) => status === undefined))
      return { reason: 'no node reported a role and a term', remedy: remedies.status };
    if (this.#missed !== undefined)
      return {
        reason: `in a first trial, "${this.#missed}" did not succeed`,
        remedy: remedies.basics,
        mayBeChance: true,
      };
    if (executor.node('n1').term < executor.node('n2').term) return undefined;
    return {
      reason: 'a node learned of an election although the lab had held all its messages',
      remedy: remedies.links,
    };
  }

  async #play(...lines: readonly string[]): Promise<void> {
    const text = ['clocks separate', `nodes ${this.#executor.nodes.length}`, ...lines].join('\n');
    for (const action of parseScenario(text, { file: 'calibration' }).actions) {
      if (this.#missed !== undefined || this.#executor.ending() !== undefined) return;
      if (!(await this.#runner.run(action)).hasSucceeded) this.#missed = action.text;
    }
  }

  /** Lets n2 time out while the voters have just heard from n1, and again when the shortest timeout has passed for them. */
  async #measureLoyalty(shortestMs: number, majority: string): Promise<void> {
    const campaign = `run ${majority} for ${this.#cluster.elections.timeoutMsMax + electionMs}ms`;
    for (const loyalMs of [0, shortestMs + tickMs]) {
      const waits = loyalMs === 0 ? [] : this.#voters.map((voter) => `run ${voter} with n2 for ${loyalMs}ms`);
      await this.#play(...waits, campaign);
      if (this.#missed !== undefined) return;
      this.#loyalMs = this.#hasNewLeader() ? loyalMs : Infinity;
      if (this.#loyalMs < Infinity) return;
    }
  }

  #hasNewLeader(): boolean {
    return this.#executor.nodes.slice(1).some(({ leads }) => leads);
  }

  async #whatMoves(): Promise<Skip | undefined> {
    const [cluster, { nodes }] = [this.#cluster, this.#executor];
    const state = (): string => [cluster.network.chunks, ...nodes.map(({ term }) => term)].join();
    const moves = async (): Promise<boolean> => {
      const before = state();
      await sleep(Math.min(cluster.elections.timeoutMsMax, standstillMsMax));
      for (const { id } of nodes) cluster.node(id).stepper.wake();
      for (const node of nodes) await node.poll();
      return state() !== before;
    };
    const problem = nodes.map(({ id }) => cluster.node(id).stepper.problem).find(Boolean);
    // A stopped clock creeps, and may reach one heartbeat. The machine's timers send some each time.
    if (problem === undefined && !((await moves()) && (await moves()) && (await moves()))) return undefined;
    return {
      reason: `the node ${problem ?? 'kept sending messages while its clock was stopped'}`,
      remedy: remedies.timers,
    };
  }
}

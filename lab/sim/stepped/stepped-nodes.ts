/** Runs scenarios with separate clocks on processes or containers, and keeps only the harm that proves a bug there. */
import { availableParallelism } from 'node:os';
import { planOptionsForAdapter, unsupportedFaultsOf } from '../../adapters/load-adapter.ts';
import { guaranteesOfSpec } from '../../cluster/node-spec.ts';
import { RecorderLimit } from '../../disks/recording.ts';
import type { Stepping } from '../../disks/stepper.ts';
import { workingRecorder } from '../../disks/working-recorder.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { fixedSizeOf } from '../../hosts/cluster-size.ts';
import { isStatic } from '../../os/c-program.ts';
import { clockedTimes, type Scenario } from '../../scenario/scenario.ts';
import { readyTimeoutMs, type StageContext, toleratingCleanup } from '../../stages/stage.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { type ClockedOptions, type ClockedRun, runClocked } from '../clocked/run-clocked.ts';
import type { ClockedSimulator } from '../simulator/simulator.ts';
import { type Calibration, Calibrator } from './calibrate.ts';
import { ClusterPool } from './cluster-pool.ts';
import { noTrace, type RealOptions } from './real-cluster.ts';

/** A stall is no failure here, so a run waits only for what a healthy cluster needs. */
const timeoutFactor = 0.3;
/** With real clocks, a scenario often misses its state. */
const realClockAttempts = 3;
/** Resets keep closer to a scenario, so they get further chances, each of which allows for a slower design. */
const calibrationAttempts = ['reset', 'reset', 'reset', 'delay'] as const;
/** The lab's own thread becomes the limit beyond this. Each lane of containers takes seconds to create. */
const lanesMax = { process: 4, docker: 2 };

export class SteppedNodes implements ClockedSimulator, AsyncDisposable {
  readonly isRepeatable = false;
  readonly lanes: number;
  /** What the nodes list in their status. */
  features: readonly string[] = [];
  /** The only size that their cluster can have, if there is one. */
  readonly fixedSize: number | undefined;
  /** False if the nodes keep their data only in memory. */
  readonly survivesRestarts: boolean;
  readonly #pool: ClusterPool;
  readonly #hasExactStatus: boolean;
  #options: RealOptions;

  /** Returns why the lab cannot control these nodes, if the calibration shows that. */
  static async open(node: BuiltNode, context: StageContext): Promise<SteppedNodes | Skip> {
    const { adapter } = node.spec;
    const why = await whyNoRecorder(node);
    if (why !== undefined) return why;
    const { times: { heartbeatMs, electionMs } = clockedTimes } = await planOptionsForAdapter(adapter);
    const settings = { heartbeatMs, electionMs, readyTimeoutMs: readyTimeoutMs(context) };
    const pool = new ClusterPool(toleratingCleanup(node, context), settings, context.signal);
    await using unlessCalibrated = new AsyncDisposableStack();
    const nodes = unlessCalibrated.use(
      new SteppedNodes(
        node,
        pool,
        electionMs[1],
        await fixedSizeOf(node.spec),
        await unsupportedFaultsOf(adapter),
      ),
    );
    const problem = await nodes.#calibrate(electionMs[0], context.signal).catch(whyNoCluster);
    if (problem !== undefined) return { reason: problem.reason, remedy: problem.remedy };
    unlessCalibrated.move();
    return nodes;
  }

  private constructor(
    { kind, spec }: BuiltNode,
    pool: ClusterPool,
    electionMsMax: number,
    fixedSize: number | undefined,
    unsupportedFaults: readonly string[],
  ) {
    this.lanes = Math.min(availableParallelism(), lanesMax[kind]);
    this.fixedSize = fixedSize;
    this.survivesRestarts = !unsupportedFaults.includes('kill');
    this.#pool = pool;
    this.#hasExactStatus = guaranteesOfSpec(spec).reportsExactStatus;
    this.#options = {
      loss: 'reset',
      elections: { timeoutMsMax: electionMsMax, loyalMs: Infinity, loyalAtStartMs: 0, respondsAtOnce: true },
      survivesPowerCuts: !unsupportedFaults.includes('power-cut'),
    };
  }

  async runClocked(scenario: Scenario, options: ClockedOptions = {}): Promise<ClockedRun> {
    const run = await this.#run(scenario, 'stepped', options);
    const { harm, ...rest } = run;
    if (harm === undefined) return run;
    const seen = harm.seen.replace(/\.$/, '');
    const isByStatus = harm.kind === 'two-leaders' || harm.witness?.hash !== undefined;
    // A stopped clock can keep a correct node from making progress, and can freeze a store's cache of its status.
    if (harm.kind === 'no-progress' || (isByStatus && !this.#hasExactStatus))
      return { ...rest, miss: run.miss ?? seen };
    if (harm.kind !== 'crash') return run;
    for (let attempt = 0; attempt < realClockAttempts && options.signal?.aborted !== true; attempt++) {
      const again = await this.#run(scenario, 'real', options);
      rest.work += again.work;
      if (again.harm?.kind === 'crash') return { ...rest, harm };
    }
    return {
      ...rest,
      unsupported: {
        reason: `${seen}, but not with real clocks`,
        remedy: "The lab's clock may be the cause, so this does not count.",
      },
    };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#pool[Symbol.asyncDispose]();
  }

  async #run(scenario: Scenario, stepping: Stepping, options: ClockedOptions): Promise<ClockedRun> {
    const shortened = { ...options, timeoutFactor: Math.min(options.timeoutFactor ?? 1, timeoutFactor) };
    try {
      return await this.#pool.lend(scenario, { ...this.#options, stepping }, (cluster) =>
        runClocked(cluster, scenario, shortened),
      );
    } catch (error) {
      if (!(error instanceof RecorderLimit)) throw error;
      const empty = {
        performed: [],
        calls: [],
        features: [],
        hasCompacted: false,
        work: 0,
        logs: () => new Map(),
      };
      return { ...empty, scenario, trace: noTrace, miss: undefined, unsupported: error.skip };
    }
  }

  async #calibrate(shortestMs: number, signal: AbortSignal): Promise<Skip | undefined> {
    const nodes = this.fixedSize ?? 3;
    let last: Calibration | undefined;
    let loyalMs: number | undefined;
    for (const loss of calibrationAttempts) {
      last = await this.#pool.lend({ nodes }, { ...this.#options, loss, stepping: 'stepped' }, (cluster) =>
        new Calibrator(cluster, nodes).run(loyalMs === undefined ? shortestMs : undefined),
      );
      loyalMs ??= last.loyalMs;
      this.features = last.features;
      const { elections } = this.#options;
      // Voters that have just started may refuse. Any other cause shows in the next attempt.
      const isFirstRefusal = !last.hasElected && elections.loyalAtStartMs === 0;
      const respondsAtOnce = elections.respondsAtOnce && (last.hasCommitted || isFirstRefusal);
      const loyalAtStartMs = isFirstRefusal ? shortestMs : elections.loyalAtStartMs;
      this.#options = {
        ...this.#options,
        loss,
        elections: { ...elections, loyalMs: loyalMs ?? Infinity, loyalAtStartMs, respondsAtOnce },
      };
      if (last.problem?.mayBeChance !== true || signal.aborted) break;
    }
    return last?.problem;
  }
}

async function whyNoRecorder({ kind }: BuiltNode): Promise<Skip | undefined> {
  const remedy =
    'It needs Linux 5.3 or newer, a C compiler, and the permission to use ptrace (docs/reference/systems.md).';
  try {
    const program = await workingRecorder();
    if (kind === 'process' || (await isStatic(program))) return undefined;
    return {
      reason: 'in containers, the recorder needs a static C library',
      remedy: 'Install one, such as glibc-static.',
    };
  } catch (error) {
    return {
      reason: `the recorder, which steps the clocks, is not available (${messageOf(error).trim()})`,
      remedy,
    };
  }
}

/** The other stages may still work, as on an engine that cannot mount the lab's socket. If not, they explain the error. */
function whyNoCluster(error: unknown): Skip {
  if (!(error instanceof LabError)) throw error;
  const [cause = ''] = error.message.split(/\.(?:\s|$)/);
  return {
    reason: `the nodes did not start under the recorder (${cause})`,
    remedy: 'If they run in containers, try them as processes.',
  };
}

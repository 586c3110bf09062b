/** A driver runs the clients, faults and observers of several clusters on one event loop. */
import { cpus } from 'node:os';
import type { HistoryEvent } from '../../formats/history/history.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { thisMachine } from '../../os/limits/machine.ts';
import type { RunOutcome } from '../../run/run.ts';
import { openRun, type OpenRun, type RunHooks, type RunOptions } from '../open-run.ts';
import type { StageContext } from '../stage.ts';
import { Admission } from './admission.ts';
import { LineTimer, type AbandonedWait } from './line-timer.ts';
import { PoolMeter } from './pool-meter.ts';

export interface DrivenRun extends Pick<OpenRun, 'plan' | 'directory'> {
  readonly outcome: RunOutcome;
  /** Set if the driver has cancelled the run, because it held up the others. */
  readonly abandoned?: AbandonedWait | undefined;
}

export interface DrivenOptions extends RunOptions {
  /** If set, the driver may give up a line that waits for much longer than this. */
  readonly stallLimitMs?: number | undefined;
}

export interface Driver extends Disposable {
  /** Whether its event loop is too busy for another cluster. */
  readonly isSaturated: boolean;
  /** Whether another cluster may start. */
  admits(): boolean;
  /** Resolves when the cluster has been removed. */
  run(options: DrivenOptions, cancelled: AbortSignal): Promise<DrivenRun>;
  /** Cancels the runs, or only those that do not seem to have stalled. One that confirms a lost write goes on. */
  stop(sparesSuspects: boolean): void;
}

export interface DriverContext extends Pick<StageContext, 'out' | 'logLine' | 'limitFactor'> {
  /** By default, as many as the kind of cluster allows. */
  readonly clustersMax?: number | undefined;
}

/** A function cannot be sent to another process, so a run with these has the local driver. */
export type LocalHooks = RunHooks & Pick<StageContext, 'onProgress'>;

interface Member {
  readonly stop: AbortController;
  readonly sinceMs: number;
  isStarting: boolean;
  /** Since when a progress check has been open. */
  checkedSinceMs: number | undefined;
  /** Whether the run is confirming a lost write. That takes a bounded time, and to stop it would hide the loss. */
  isReadingAgain: boolean;
  readonly line: LineTimer;
  abandoned?: AbandonedWait | undefined;
}

/**
 * Ports limit processes, and an engine's address pools limit containers. The pool cannot see that the
 * engine is busy, so the cores limit those too.
 */
const clustersMaxOf = (kind: BuiltNode['kind'], cores: number): number =>
  kind === 'process' ? 64 : Math.min(8, Math.ceil(cores) + 1);
/** A healthy cluster meets most progress checks sooner. */
const suspectAfterMs = 2_000;
/** Small beside the limit for a stall. */
const waitsIntervalMs = 1_000;

export class LocalDriver implements Driver {
  readonly #node: BuiltNode;
  readonly #context: DriverContext;
  readonly #admission: Admission;
  readonly #meter = new PoolMeter();
  readonly #members = new Set<Member>();
  readonly #forbiddenCores = Math.max(0, cpus().length - thisMachine().cores);
  readonly #watchingWaits = setInterval(() => this.#abandonWaits(), waitsIntervalMs).unref();
  #startMs = Infinity;

  constructor(node: BuiltNode, context: DriverContext) {
    this.#node = node;
    this.#context = context;
    const { cores } = node.capacity ?? thisMachine();
    this.#admission = new Admission(context.clustersMax ?? clustersMaxOf(node.kind, cores), cores);
  }

  get isSaturated(): boolean {
    return this.#admission.isSaturated;
  }

  /** How many of the cores that the lab may use have lately been idle although this driver was saturated. */
  get spareCores(): number {
    return this.#admission.idleCores - this.#forbiddenCores;
  }

  admits(): boolean {
    const members = [...this.#members];
    return this.#admission.admits({
      ...this.#meter.read(),
      running: members.length,
      starting: members.filter(({ isStarting }) => isStarting).length,
      startMs: this.#startMs,
      hasSuspect: members.some(isSuspect),
    });
  }

  async run(
    { stallLimitMs = Infinity, ...options }: DrivenOptions,
    cancelled: AbortSignal,
    { onProgress, ...hooks }: LocalHooks = {},
  ): Promise<DrivenRun> {
    const member: Member = {
      stop: new AbortController(),
      sinceMs: performance.now(),
      isStarting: true,
      checkedSinceMs: undefined,
      isReadingAgain: false,
      line: new LineTimer(stallLimitMs),
    };
    const signal = AbortSignal.any([cancelled, member.stop.signal]);
    this.#members.add(member);
    try {
      const run = await openRun(this.#node, { ...this.#context, signal, onProgress }, options);
      const outcome = await run.start(signal, undefined, {
        ...hooks,
        onEvent: (event) => {
          this.#meter.see(event);
          if (member.isStarting && isStatus(event)) this.#startMs = performance.now() - member.sinceMs;
          follow(member, event);
          hooks.onEvent?.(event);
        },
      });
      return { plan: run.plan, directory: run.directory, outcome, abandoned: member.abandoned };
    } finally {
      this.#members.delete(member);
    }
  }

  stop(sparesSuspects: boolean): void {
    for (const member of this.#members)
      if (!member.isReadingAgain && (!sparesSuspects || !isSuspect(member))) member.stop.abort();
  }

  [Symbol.dispose](): void {
    clearInterval(this.#watchingWaits);
    this.#meter[Symbol.dispose]();
  }

  /** While other runs are busy, a wait delays nothing, and their load may be why a stall is not confirmed yet. */
  #abandonWaits(): void {
    const nowMs = performance.now();
    const members = [...this.#members].filter(({ stop }) => !stop.signal.aborted);
    if (!members.every(({ line }) => line.isSlow(nowMs))) return;
    for (const member of members.filter(({ isReadingAgain }) => !isReadingAgain)) {
      member.abandoned = member.line.overdue(nowMs);
      if (member.abandoned !== undefined) member.stop.abort();
    }
  }
}

function isStatus({ f }: HistoryEvent): boolean {
  return f === 'status' || f === 'partial-status';
}

function follow(member: Member, event: HistoryEvent): void {
  const { f, value } = event;
  member.line.see(event, performance.now());
  if (isStatus(event)) member.isStarting = false;
  if (f === 'read-again' || f === 'read-back') member.isReadingAgain = f === 'read-again';
  if (f === 'progress-check' && value.stage !== 'waits')
    member.checkedSinceMs = value.stage === 'begins' ? performance.now() : undefined;
}

function isSuspect({ checkedSinceMs = Infinity }: Member): boolean {
  return performance.now() - checkedSinceMs > suspectAfterMs;
}

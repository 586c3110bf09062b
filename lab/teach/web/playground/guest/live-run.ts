/** A student's cluster that plays by itself, while a client keeps writing. It starts again with each version of the code. */
import { isClientEvent } from '../../../../formats/history/operations.ts';
import type { ClientEvent } from '../../../../formats/history/history.ts';
import { clientId, type Moment, type Transmission } from '../../../../explain/diagram/moment.ts';
import type { PlaygroundAction } from '../actions.ts';
import { defaultSetup, inNs } from '../setup.ts';
import type { NodeWorker } from './node-worker.ts';
import type { NodeProblem } from './progress.ts';
import { RemoteExperiment } from './remote-experiment.ts';

/** The simulation is up to this far ahead of the cursor. The nodes start within the first such period. */
const periodNs = inNs(100);
const periodsPerWrite = 4;
/** A run that is not playing is shown at this time, by which there can be a leader and a log. */
const stillNs = inNs(2_000);
/** All events stay in memory, so the run starts again after this time. */
const longestNs = inNs(30_000);
/** In virtual milliseconds per real millisecond. At `slow`, a node that changes with each tick does not flash. */
const speeds = { slow: 0.028, heartbeats: 0.07, quick: 0.5 };
/** Playback stays slow for this long after a change of a role or term, and after a client's request. */
const slowNs = inNs(10);

/** Call one asynchronous method at a time. */
export class LiveSimulation {
  atNs = 0;
  /** Why the latest code did not load. The code before it keeps running. */
  refusal: Omit<NodeProblem, 'atNs'> | undefined;
  readonly #worker: NodeWorker;
  #experiment: RemoteExperiment | undefined;

  constructor(worker: NodeWorker) {
    this.#worker = worker;
  }

  /** Undefined until some code has run. */
  get moment(): Moment | undefined {
    return this.#experiment?.nowNs === 0 ? undefined : this.#experiment?.moments.at(this.atNs);
  }

  /** The events of the client up to the cursor. */
  get requests(): ClientEvent[] {
    return this.#clientEvents().filter(({ time }) => time <= this.atNs);
  }

  get clientMessages(): Transmission[] {
    return this.requests
      .filter(({ time, type }) => time > this.atNs - slowNs && type !== 'info')
      .map(({ type, node, f, time }) => ({
        ...(type === 'invoke'
          ? { from: clientId, to: node, topic: 'entries', says: f }
          : { from: node, to: clientId, topic: type === 'ok' ? 'answer' : 'refusal', says: type }),
        id: 0,
        sentNs: time,
        endNs: time + slowNs,
        delivery: 'under way',
      }));
  }

  /** The problems up to the cursor. */
  get problems(): NodeProblem[] {
    return this.#experiment?.problems.filter(({ atNs }) => atNs <= this.atNs) ?? [];
  }

  get hasStopped(): boolean {
    return (
      this.#experiment === undefined || (this.#experiment.hasStopped && this.atNs >= this.#experiment.nowNs)
    );
  }

  async start(code: unknown, isPlaying: boolean): Promise<void> {
    this.refusal = (await this.#worker.load(code)).failure;
    if (this.refusal === undefined) await this.#startAt(isPlaying ? periodNs : stillNs);
    else if (!this.#worker.hasCode) this.#experiment = undefined;
  }

  /** Plays for some real time. */
  async play(ms: number): Promise<void> {
    const experiment = this.#experiment;
    if (experiment === undefined) return;
    if (this.atNs >= longestNs) return this.#startAt(periodNs);
    const speed = this.#speed(experiment);
    const toNs = this.atNs + inNs(ms * speed);
    await simulate(experiment, toNs);
    // A quick step could pass over the whole flight of a message.
    const nextNs = speed === speeds.quick ? this.#nextEventNs(experiment) : Infinity;
    this.atNs = Math.min(toNs, nextNs, experiment.nowNs);
  }

  /** Moves the cursor to where the action has taken effect. */
  async do(action: PlaygroundAction): Promise<void> {
    const experiment = this.#experiment;
    if (experiment === undefined) return;
    experiment.do(action);
    await simulate(experiment, experiment.nowNs + periodNs);
    this.atNs = experiment.nowNs;
  }

  async #startAt(atNs: number): Promise<void> {
    const experiment = new RemoteExperiment(this.#worker, defaultSetup);
    await simulate(experiment, atNs);
    [this.#experiment, this.atNs] = [experiment, experiment.nowNs];
  }

  /** The client's messages take next to no time. To be seen, each flies for `slowNs`, so a response is shown that much later. */
  #clientEvents(): ClientEvent[] {
    const events = this.#experiment?.history.filter(isClientEvent) ?? [];
    return events.map((event) => (event.type === 'invoke' ? event : { ...event, time: event.time + slowNs }));
  }

  #speed({ moments }: RemoteExperiment): number {
    const sinceNs = this.atNs - slowNs;
    const { transmissions } = moments.between(this.atNs, this.atNs);
    const hasNews =
      transmissions.some(({ topic }) => topic !== 'heartbeat') ||
      moments.between(sinceNs, this.atNs).roleSpans.some(({ fromNs }) => fromNs > sinceNs) ||
      this.requests.some(({ time }) => time > sinceNs);
    return hasNews ? speeds.slow : transmissions.length > 0 ? speeds.heartbeats : speeds.quick;
  }

  #nextEventNs({ moments }: RemoteExperiment): number {
    const request = this.#clientEvents().find(({ time }) => time > this.atNs);
    return Math.min(moments.next(this.atNs) ?? Infinity, request?.time ?? Infinity);
  }
}

/** The client writes to a leader, or else to each running node in turn. */
async function simulate(experiment: RemoteExperiment, untilNs: number): Promise<void> {
  while (experiment.nowNs < untilNs && !experiment.hasStopped) {
    const { nowNs, moments } = experiment;
    const writes = (nowNs / periodNs - 2) / periodsPerWrite;
    const running = moments.at(nowNs).nodes.filter(({ state }) => state === 'up');
    const node = running.find(({ role }) => role === 'leader') ?? running[writes % running.length];
    if (Number.isInteger(writes) && node !== undefined)
      experiment.do({ do: 'write', node: node.id, key: 'x', value: String(writes + 1) });
    await experiment.runTo(nowNs + periodNs);
  }
}

/**
 * Controls playback: the cursor (the virtual time that the page shows) and its speed. Whenever the cursor
 * reaches the end of what has been simulated so far, the simulation continues.
 */
import type { Moment } from '../../../../explain/diagram/moment.ts';
import type { PlaygroundAction, Setup, TimedAction } from '../actions.ts';
import { generatedRun, type GeneratedRun } from '../generated-run.ts';
import { Experiment } from '../experiment.ts';
import type { NodeWorker } from '../guest/node-worker.ts';
import { RemoteExperiment } from '../guest/remote-experiment.ts';
import { inNs } from '../setup.ts';
import { openScenario } from '../open-scenario.ts';
import { scenarios } from '../scenarios/scenarios.ts';
import type { PlaygroundScenario, ScenarioStep } from '../scenario.ts';

type Playable = Experiment | RemoteExperiment | GeneratedRun;

interface ExperimentOptions {
  readonly setup: Setup;
  readonly acts?: readonly TimedAction[];
  readonly atMs?: number;
}

const nsPerMs = 1e6;
/**
 * Playback speeds, in virtual milliseconds per real second. Playback is slow during an election or while a
 * message other than a heartbeat is in flight, and quick otherwise.
 */
const slow = 30;
const quick = 350;
/**
 * An animation frame counts as at most this much real time, so that playback does not jump ahead after the
 * page has stalled.
 */
const frameMsMax = 100;
/** Limits the length of an experiment, because all its events are kept in memory. */
const longestMs = 300_000;
/** If a generated run violates an invariant, playback starts this long before the violation. */
const leadInMs = 120;
/** A student's cluster stops by itself at its next message, so a step can wait for an election. */
const ownStepMsMax = 1_000;

export class Player {
  scenario: PlaygroundScenario | null = null;
  /** The scenario's narration: one sentence per step, with its time. */
  steps: readonly ScenarioStep[] = [];
  atNs = 0;
  isPlaying = false;
  factor = 1;
  #experiment: Playable | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  readonly #worker: NodeWorker | undefined;

  /** @param worker the `NodeWorker` with a student's node, if the reference node is not to run */
  constructor(worker: NodeWorker | undefined) {
    this.#worker = worker;
  }

  get isLoading(): boolean {
    return this.#experiment === undefined;
  }

  /** @throws Error while the first experiment is loading */
  get experiment(): Playable {
    if (this.#experiment === undefined) throw new Error('no experiment is open yet');
    return this.#experiment;
  }

  /** The experiment, if it runs a student's node. */
  get own(): RemoteExperiment | undefined {
    return this.#experiment instanceof RemoteExperiment ? this.#experiment : undefined;
  }

  /** The experiment, if the user can act on it. */
  get controlled(): Experiment | RemoteExperiment | undefined {
    return this.#experiment instanceof Experiment ? this.#experiment : this.own;
  }

  get isOwn(): boolean {
    return this.#worker !== undefined;
  }

  get isGenerated(): boolean {
    return !this.isLoading && this.controlled === undefined;
  }

  get endNs(): number {
    return this.experiment.nowNs;
  }

  /** The index of the narration step for the current playback time. */
  get stepAt(): number {
    return Math.max(
      0,
      this.steps.findLastIndex(({ atNs }) => atNs <= this.atNs),
    );
  }

  get isOver(): boolean {
    return this.scenario !== null && this.atNs >= (this.steps.at(-1)?.atNs ?? 0);
  }

  get moment(): Moment {
    return this.experiment.moments.at(this.atNs);
  }

  async openScenario(name: string, atMs: number | undefined): Promise<void> {
    const scenario = scenarios.find((other) => other.name === name) ?? scenarios[0];
    if (scenario === undefined) throw new Error('the playground has no scenarios');
    const { experiment, steps } = await openScenario(scenario);
    this.#take(experiment, scenario, steps);
    this.seek(atMs === undefined ? (steps[0]?.atNs ?? 0) : inNs(atMs));
  }

  async openGenerated(seed: number, mutant: string | undefined): Promise<void> {
    this.#take(await generatedRun(seed, mutant));
    const { rule, client } = this.experiment.alerts;
    this.atNs = Math.max(0, ((rule ?? client)?.atNs ?? 0) - leadInMs * nsPerMs);
  }

  openExperiment({ setup, acts = [], atMs = 0 }: ExperimentOptions): Promise<void> {
    return this.#serialized(async () => {
      const made = this.#worker
        ? new RemoteExperiment(this.#worker, setup, acts)
        : new Experiment(setup, acts);
      await made.runTo(inNs(atMs));
      this.#take(made);
      this.seek(inNs(atMs));
    });
  }

  /**
   * Performs user actions at the current playback time. If the user has rewound, everything after that time
   * is discarded. A student who is stepping through their node stays paused.
   */
  act(...acts: readonly PlaygroundAction[]): Promise<void> {
    return this.#serialized(async () => {
      let experiment = this.controlled;
      if (experiment === undefined) return;
      if (this.atNs < this.endNs) {
        experiment = await experiment.fork(this.atNs);
        this.#take(experiment);
      }
      for (const act of acts) experiment.do(act);
      this.scenario = null;
      this.steps = [];
      if (this.isOwn) await experiment.runTo(this.endNs);
      else this.isPlaying = true;
      this.seek(this.atNs);
    });
  }

  seek(atNs: number): void {
    this.atNs = Math.min(this.endNs, Math.max(0, atNs));
  }

  /**
   * Starts playing towards the next narration step, or jumps straight to that step if playback is already
   * running.
   */
  advance(): void {
    const next = this.steps[this.stepAt + 1];
    if (this.isPlaying && next !== undefined) this.seek(next.atNs);
    this.isPlaying = !this.isPlaying;
  }

  back(): void {
    this.isPlaying = false;
    this.seek(this.experiment.moments.previous(this.atNs) ?? this.atNs - 50 * nsPerMs);
  }

  forward(): Promise<void> {
    this.isPlaying = false;
    return this.#serialized(async () => {
      const aheadNs = this.atNs + (this.isOwn ? ownStepMsMax : 50) * nsPerMs;
      if (this.experiment.moments.next(this.atNs) === undefined) await this.#simulateTo(aheadNs, true);
      this.seek(this.experiment.moments.next(this.atNs) ?? aheadNs);
    });
  }

  /**
   * Advances playback by one animation frame, which took `tookMs` of real time. Returns whether the page must
   * be re-rendered.
   */
  async frame(tookMs: number): Promise<boolean> {
    return this.isPlaying && this.#serialized(() => this.#play(tookMs));
  }

  async #play(tookMs: number): Promise<boolean> {
    if (!this.isPlaying) return false;
    const fromNs = this.atNs;
    const pace = this.#playsSlowly() ? slow : quick;
    const toNs = this.atNs + inNs((Math.min(tookMs, frameMsMax) / 1_000) * pace * this.factor);
    const next = this.steps.find(({ atNs }) => atNs > this.atNs);
    const stopNs = next?.atNs ?? (this.isGenerated ? this.endNs : Infinity);
    if (toNs >= stopNs) {
      this.atNs = stopNs;
      this.isPlaying = false;
      return true;
    }
    await this.#simulateTo(toNs);
    // The user may have moved the cursor meanwhile.
    if (this.atNs === fromNs) this.seek(toNs);
    return true;
  }

  async #simulateTo(untilNs: number, isStep = false): Promise<void> {
    const { controlled } = this;
    if (controlled === undefined || untilNs <= this.endNs) return;
    if (untilNs > longestMs * nsPerMs || this.own?.hasStopped) this.isPlaying = false;
    else await controlled.runTo(untilNs, isStep);
  }

  #playsSlowly(): boolean {
    const { nodes, transmissions } = this.moment;
    return (
      transmissions.some(({ topic }) => topic !== 'heartbeat') ||
      nodes.some(({ role, state }) => role.endsWith('candidate') && state === 'up')
    );
  }

  #take(
    next: Playable,
    scenario: PlaygroundScenario | null = null,
    steps: readonly ScenarioStep[] = [],
  ): void {
    if (this.#experiment instanceof Experiment) this.#experiment.end();
    this.#experiment = next;
    this.scenario = scenario;
    this.steps = steps;
  }

  /**
   * Serializes access to the experiment, so that a user action never runs while virtual time is advancing.
   */
  #serialized<Result>(work: () => Promise<Result>): Promise<Result> {
    const queue = this.#queue.then(work);
    this.#queue = queue.catch(() => undefined);
    return queue;
  }
}

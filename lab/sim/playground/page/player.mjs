/**
 * Controls playback: the cursor (the virtual time that the page shows) and its speed. Whenever the cursor
 * reaches the end of what has been simulated so far, the simulation continues.
 */
import { generatedRun } from '../generated-run.ts';
import { Experiment } from '../experiment.ts';
import { RemoteExperiment } from '../guest/remote-experiment.ts';
import { inNs } from '../manual-run.ts';
import { defaultSetup, openScenario } from '../open-scenario.ts';
import { scenarios } from '../scenarios/scenarios.ts';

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
  experiment = null;
  scenario = null;
  /** The scenario's narration: one sentence per step, with its time. */
  steps = [];
  atNs = 0;
  isPlaying = false;
  factor = 1;
  #queue = Promise.resolve();
  #worker;

  /** @param worker the `NodeWorker` with a student's node, if the reference node is not to run */
  constructor(worker) {
    this.#worker = worker;
  }

  get isOwn() {
    return this.#worker !== undefined;
  }

  get isGenerated() {
    return !this.isOwn && !(this.experiment instanceof Experiment);
  }

  get endNs() {
    return this.experiment.nowNs;
  }

  /** The index of the narration step for the current playback time. */
  get stepAt() {
    return Math.max(
      0,
      this.steps.findLastIndex(({ atNs }) => atNs <= this.atNs),
    );
  }

  get isOver() {
    return this.scenario !== null && this.atNs >= this.steps.at(-1).atNs;
  }

  get moment() {
    return this.experiment.moments.at(this.atNs);
  }

  async openScenario(name, atMs) {
    const scenario = scenarios.find((other) => other.name === name) ?? scenarios[0];
    const { experiment, steps } = await openScenario(scenario);
    this.#take(experiment, scenario, steps);
    this.seek(atMs === undefined ? steps[0].atNs : inNs(atMs));
  }

  async openGenerated(seed, mutant) {
    this.#take(await generatedRun(seed, mutant));
    const { rule, client } = this.experiment.alerts;
    this.atNs = Math.max(0, (rule ?? client)?.atNs - leadInMs * nsPerMs || 0);
  }

  openExperiment({ setup = defaultSetup, acts = [], atMs = 0 } = {}) {
    return this.#serialized(async () => {
      const made = this.isOwn ? new RemoteExperiment(this.#worker, setup, acts) : new Experiment(setup, acts);
      await made.runTo(inNs(atMs));
      this.#take(made);
      this.seek(inNs(atMs));
    });
  }

  /**
   * Performs user actions at the current playback time. If the user has rewound, everything after that time
   * is discarded. A student who is stepping through their node stays paused.
   */
  async act(...acts) {
    if (this.isGenerated) return;
    await this.#serialized(async () => {
      if (this.atNs < this.endNs) this.#take(await this.experiment.fork(this.atNs));
      for (const act of acts) this.experiment.do(act);
      this.scenario = null;
      this.steps = [];
      if (this.isOwn) await this.experiment.runTo(this.endNs);
      else this.isPlaying = true;
      this.seek(this.atNs);
    });
  }

  seek(atNs) {
    this.atNs = Math.min(this.endNs, Math.max(0, atNs));
  }

  /**
   * Starts playing towards the next narration step, or jumps straight to that step if playback is already
   * running.
   */
  advance() {
    const next = this.steps[this.stepAt + 1];
    if (this.isPlaying && next !== undefined) this.seek(next.atNs);
    this.isPlaying = !this.isPlaying;
  }

  back() {
    this.isPlaying = false;
    this.seek(this.experiment.moments.previous(this.atNs) ?? this.atNs - 50 * nsPerMs);
  }

  forward() {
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
  async frame(tookMs) {
    return this.isPlaying && this.#serialized(() => this.#play(tookMs));
  }

  async #play(tookMs) {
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

  async #simulateTo(untilNs, isStep = false) {
    if (this.isGenerated || untilNs <= this.endNs) return;
    if (untilNs > longestMs * nsPerMs || this.experiment.hasStopped) this.isPlaying = false;
    else await this.experiment.runTo(untilNs, isStep);
  }

  #playsSlowly() {
    const { nodes, transmissions } = this.moment;
    return (
      transmissions.some(({ topic }) => topic !== 'heartbeat') ||
      nodes.some(({ role, state }) => role.endsWith('candidate') && state === 'up')
    );
  }

  #take(next, scenario = null, steps = []) {
    this.experiment?.end?.();
    this.experiment = next;
    this.scenario = scenario;
    this.steps = steps;
  }

  /**
   * Serializes access to the experiment, so that a user action never runs while virtual time is advancing.
   */
  #serialized(work) {
    const queue = this.#queue.then(work);
    this.#queue = queue.catch(() => undefined);
    return queue;
  }
}

/** The cursor and its speed, and the experiment that goes on ahead of it. */
import { drawnRun } from '../drawn-run.ts';
import { Experiment, inNs } from '../experiment.ts';
import { defaultSetup, openScene } from '../open-scenario.ts';
import { scenes } from '../scenarios/scenarios.ts';

const nsPerMs = 1e6;
/** Virtual milliseconds a second: while something is under way, and else. */
const slow = 30;
const quick = 350;
/** One frame never takes the cursor further, however long the page stood still. */
const frameMsMax = 100;
/** An experiment is bounded: its whole past is kept. */
const longestMs = 300_000;
/** A run that broke a rule opens this long before the break. */
const leadInMs = 120;

export class Player {
  experiment = null;
  scene = null;
  /** The sentences of the scene, each with its moment. */
  steps = [];
  atNs = 0;
  isPlaying = false;
  factor = 1;
  #turn = Promise.resolve();

  get isDrawn() {
    return !(this.experiment instanceof Experiment);
  }

  get endNs() {
    return this.experiment.nowNs;
  }

  /** The number of the sentence that belongs to the cursor. */
  get stepAt() {
    return Math.max(
      0,
      this.steps.findLastIndex(({ atNs }) => atNs <= this.atNs),
    );
  }

  get isOver() {
    return this.scene !== null && this.atNs >= this.steps.at(-1).atNs;
  }

  get moment() {
    return this.experiment.moments.at(this.atNs);
  }

  async openScene(name, atMs) {
    const scene = scenes.find((one) => one.name === name) ?? scenes[0];
    const { experiment, steps } = await openScene(scene);
    this.#take(experiment, scene, steps);
    this.seek(atMs === undefined ? steps[0].atNs : inNs(atMs));
  }

  async openDrawn(seed, mutant) {
    this.#take(await drawnRun(seed, mutant));
    const { rule, client } = this.experiment.lights;
    this.atNs = Math.max(0, (rule ?? client)?.atNs - leadInMs * nsPerMs || 0);
  }

  async openMade({ setup = defaultSetup, acts = [], atMs = 0 } = {}) {
    const made = new Experiment(setup, acts);
    await made.runTo(inNs(atMs));
    this.#take(made);
    this.atNs = inNs(atMs);
  }

  /** Does something at the cursor. In the past, it begins another history there. */
  async act(...acts) {
    if (this.isDrawn) return;
    await this.#alone(async () => {
      if (this.atNs < this.endNs) this.#take(await this.experiment.again(this.atNs));
      for (const act of acts) this.experiment.do(act);
      this.scene = null;
      this.steps = [];
      this.isPlaying = true;
    });
  }

  seek(atNs) {
    this.atNs = Math.min(this.endNs, Math.max(0, atNs));
  }

  /** Plays up to the next sentence; while it plays, goes there at once. */
  goOn() {
    const next = this.steps[this.stepAt + 1];
    if (this.isPlaying && next !== undefined) this.seek(next.atNs);
    this.isPlaying = !this.isPlaying;
  }

  back() {
    this.isPlaying = false;
    this.seek(this.experiment.moments.previous(this.atNs) ?? this.atNs - 50 * nsPerMs);
  }

  async forward() {
    this.isPlaying = false;
    const aheadNs = this.atNs + 50 * nsPerMs;
    if (this.experiment.moments.next(this.atNs) === undefined) await this.#goOnTo(aheadNs);
    this.seek(this.experiment.moments.next(this.atNs) ?? aheadNs);
  }

  /** Moves the cursor by the time since the last frame. Returns whether there is something new to draw. */
  async frame(tookMs) {
    if (!this.isPlaying) return false;
    const pace = this.#isWorthSeeing() ? slow : quick;
    const toNs = this.atNs + inNs((Math.min(tookMs, frameMsMax) / 1_000) * pace * this.factor);
    const next = this.steps.find(({ atNs }) => atNs > this.atNs);
    const stopNs = next?.atNs ?? (this.isDrawn ? this.endNs : Infinity);
    if (toNs >= stopNs) {
      this.atNs = stopNs;
      this.isPlaying = false;
      return true;
    }
    await this.#goOnTo(toNs);
    this.atNs = Math.min(toNs, this.endNs);
    return true;
  }

  async #goOnTo(untilNs) {
    if (this.isDrawn || untilNs <= this.endNs) return;
    if (untilNs > longestMs * nsPerMs) this.isPlaying = false;
    else await this.#alone(() => this.experiment.runTo(untilNs));
  }

  #isWorthSeeing() {
    const { nodes, passages } = this.moment;
    return (
      passages.some(({ topic }) => topic !== 'heartbeat') ||
      nodes.some(({ role, state }) => role.endsWith('candidate') && state === 'up')
    );
  }

  #take(next, scene = null, steps = []) {
    this.experiment?.end?.();
    this.experiment = next;
    this.scene = scene;
    this.steps = steps;
  }

  /** One thing after another: an act by hand waits until time stands still. */
  #alone(work) {
    const turn = this.#turn.then(work);
    this.#turn = turn.catch(() => undefined);
    return turn;
  }
}

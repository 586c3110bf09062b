/** The pane in which the student's cluster runs. It follows the editor, and lets each check go first. */
import { render } from 'lit-html';
import type { PlaygroundAction } from '../../playground/actions.ts';
import { LiveSimulation } from '../../playground/guest/live-run.ts';
import { NodeWorker } from '../../playground/guest/node-worker.ts';
import type { StudentCode } from '../protocol.ts';
import type { App } from './app.ts';
import { liveView, type LiveControls } from './live-view.ts';
import { startWorker } from './start-worker.ts';
import { isString } from './storage.ts';

const frameMs = 33;
/** A late frame counts as at most this long, so that playback does not jump. */
const frameMsMax = 100;
/** Longer than the pause after which a check starts, so that the check goes first. */
const typingPauseMs = 400;
/** A failure seldom takes longer. A longer check shares the machine with the cluster. */
const waitMsMax = 3_000;

export class LiveCluster implements LiveControls {
  readonly element = Object.assign(document.createElement('section'), { id: 'live' });
  chosen = 'n1';
  isPlaying: boolean;
  isOpen: boolean;
  run: LiveSimulation;
  readonly #app: App;
  readonly #worker: NodeWorker;
  #code: StudentCode;
  /** When the run is to start again with the code. */
  #startAtMs: number | undefined = 0;
  #action: PlaygroundAction | undefined;
  #isInView = false;
  #waitUntilMs: number | undefined;

  constructor(app: App) {
    const { storage, code, content } = app;
    [this.#app, this.#code] = [app, code];
    this.#worker = new NodeWorker({ code, startWorker: () => startWorker(content.urls.playgroundWorker) });
    this.run = new LiveSimulation(this.#worker);
    const motion = storage.get('cluster-motion', isString);
    this.isPlaying = motion === undefined ? !matchMedia('(prefers-reduced-motion)').matches : motion === 'on';
    this.isOpen = storage.get('cluster-pane', isString) !== 'closed';
    this.element.setAttribute('aria-labelledby', 'live-title');
    new IntersectionObserver((entries) => (this.#isInView = entries.at(-1)?.isIntersecting === true)).observe(
      this.element,
    );
    this.#schedule();
  }

  get isWaiting(): boolean {
    return this.#app.status === 'loading' || performance.now() < (this.#waitUntilMs ?? 0);
  }

  /** Call it after each change of the page's state. */
  follow(): void {
    const { code, status } = this.#app;
    this.#waitUntilMs =
      status === 'running' ? (this.#waitUntilMs ?? performance.now() + waitMsMax) : undefined;
    if (code.language !== this.#code.language)
      [this.run, this.#startAtMs] = [new LiveSimulation(this.#worker), 0];
    else if (code.source !== this.#code.source) this.#startAtMs = performance.now() + typingPauseMs;
    this.#code = code;
    this.#draw();
  }

  choose(node: string): void {
    this.chosen = node;
    this.#draw();
  }

  togglePlaying(): void {
    this.isPlaying = !this.isPlaying;
    this.#app.storage.set('cluster-motion', this.isPlaying ? 'on' : 'off');
    this.#draw();
  }

  toggleOpen(): void {
    this.isOpen = !this.isOpen;
    this.#app.storage.set('cluster-pane', this.isOpen ? 'open' : 'closed');
    this.#draw();
  }

  restart(): void {
    this.#startAtMs = 0;
  }

  act(action: PlaygroundAction): void {
    this.#action = action;
  }

  #schedule(): void {
    const sinceMs = performance.now();
    setTimeout(() => void this.#frame(performance.now() - sinceMs).finally(() => this.#schedule()), frameMs);
  }

  async #frame(tookMs: number): Promise<void> {
    const isCovered = document.hidden || document.querySelector('dialog[open]') !== null;
    if (!this.isOpen || !this.#isInView || isCovered || this.isWaiting) return;
    const action = this.#action;
    this.#action = undefined;
    if (this.#startAtMs !== undefined && performance.now() >= this.#startAtMs) {
      this.#startAtMs = undefined;
      await this.run.start(this.#code, this.isPlaying);
    } else if (action !== undefined) await this.run.do(action);
    else if (this.isPlaying && !this.run.hasStopped) await this.run.play(Math.min(tookMs, frameMsMax));
    else return;
    this.#draw();
  }

  #draw(): void {
    render(liveView(this, this.#app), this.element);
  }
}

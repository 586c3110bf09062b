/**
 * The entry point of the playground page. It connects the page's controls to the `Player`, which controls
 * playback.
 */
import { render } from 'lit-html';
import { defaultSetup } from '../setup.ts';
import { mutantNamed } from '../../../../support/mutants.ts';
import { closestTo, find } from '../../../../support/page/elements.ts';
import { selectCases } from '../../../../conformance/cases/all-cases.ts';
import { runCasesInVirtualTime } from '../../../../sim/conformance.ts';
import { NodeWorker } from '../guest/node-worker.ts';
import { parseLink, linkTo, type LinkTarget } from '../link.ts';
import type { PlaygroundFrame } from './open-playground.ts';
import { Player } from './player.ts';
import { view } from './view.ts';
import type { Handlers, PageState } from './view-context.ts';

/** Set by `openPlayground` if the page is to run a student's node. */
const ownNode = (window.frameElement as PlaygroundFrame | null)?.ownNode;

const player = new Player(ownNode && new NodeWorker(ownNode));
const state: PageState = {
  player,
  chosen: null,
  language: (ownNode?.language ?? navigator.language).startsWith('zh') ? 'zh' : 'en',
  isBusy: false,
  notice: undefined,
  testResult: undefined,
};

const draw = (): void => {
  document.documentElement.lang = state.language;
  const { toolbar, content } = view(state, handlers);
  render(toolbar, find('#toolbar', HTMLElement));
  render(content, document.body);
};

/** How long a handler may take before the page says that it is working. */
const busyMs = 400;

/** Wraps a possibly asynchronous event handler so that the page is re-rendered after it. */
function withRender<Given extends unknown[]>(run: (...given: Given) => unknown): (...given: Given) => void {
  const handle = async (given: Given): Promise<void> => {
    state.notice = undefined;
    const busy = setTimeout(() => {
      state.isBusy = player.isOwn;
      if (state.isBusy) draw();
    }, busyMs);
    try {
      await run(...given);
    } finally {
      clearTimeout(busy);
      state.isBusy = false;
    }
    draw();
  };
  return (...given) => void handle(given);
}

const seedMax = 1_000_000;
const handlers: Handlers = {
  act: withRender((...acts) => player.act(...acts)),
  choose: withRender((node) => (state.chosen = state.chosen === node ? null : node)),
  close: (line) => ownNode?.close(line),
  scenario: withRender((name) => (name === '' ? begin() : open({ scenario: name }))),
  language: withRender((language) => (state.language = language)),
  seek: withRender((atNs) => {
    player.isPlaying = false;
    player.seek(atNs);
  }),
  play: withRender(() => (player.isPlaying = !player.isPlaying)),
  back: withRender(() => player.back()),
  forward: withRender(() => player.forward()),
  advance: withRender(() => player.advance()),
  speed: withRender((factor) => (player.factor *= factor)),
  restart: withRender(() => begin(Number(find('#rate', HTMLSelectElement).value))),
  press: withRender((event) => {
    const { node, link } = closestTo(event, '[data-node],[data-link]')?.dataset ?? {};
    if (node !== undefined) state.chosen = node;
    if (link !== undefined) state.chosen = link.split(' ')[0] ?? null;
  }),
  runTest: withRender(async (testCase, mutant) => {
    if (testCase === '') return;
    const faulty = mutant === '' ? {} : { mutant: mutantNamed(mutant) };
    const [testResult] = await runCasesInVirtualTime({ seed: 1, cases: selectCases(testCase), ...faulty });
    state.testResult = testResult;
  }),
  link: withRender(async () => {
    const target = linked();
    if (target !== undefined) history.replaceState(null, '', linkTo(target));
    // Only secure contexts have a clipboard.
    if (!isSecureContext) return;
    state.notice = await navigator.clipboard.writeText(location.href).then(
      () => 'copied' as const,
      () => undefined,
    );
  }),
};

/** Returns what a shareable link must contain to reproduce the current view. A generated run already has its link. */
function linked(): LinkTarget | undefined {
  const { controlled, scenario, atNs } = player;
  const atMs = atNs / 1e6;
  if (scenario !== null) return { scenario: scenario.name, atMs };
  return controlled && { setup: controlled.setup, acts: controlled.acts, atMs };
}

async function begin(rate = 0): Promise<void> {
  const seed = Math.floor(Math.random() * seedMax);
  await player.openExperiment({ setup: { ...defaultSetup, seed, rate } });
  player.isPlaying = true;
}

async function open(to: LinkTarget): Promise<void> {
  if ('seed' in to) await player.openGenerated(to.seed, to.mutant);
  else if ('scenario' in to) await player.openScenario(to.scenario, to.atMs);
  else await player.openExperiment(to);
  // A scenario opens paused, so that the user can read the first sentence of its narration.
  player.isPlaying = 'seed' in to;
}

async function follow(): Promise<void> {
  const to = parseLink(location.hash);
  if (to === undefined && location.hash.length > 1) state.notice = 'badLink';
  await open(to ?? { scenario: '' });
  draw();
}

let lastMs = performance.now();
const requestFrame = (): number => requestAnimationFrame((nowMs) => void frame(nowMs));
async function frame(nowMs: number): Promise<void> {
  const tookMs = nowMs - lastMs;
  lastMs = nowMs;
  try {
    if (await player.frame(tookMs)) draw();
  } finally {
    // If an action fails, the error goes to the browser console and playback continues.
    requestFrame();
  }
}

// Load a scenario or run before installing the keyboard handlers, which would fail without one.
if (ownNode === undefined) {
  await follow();
  addEventListener('hashchange', () => void follow());
} else {
  addEventListener('keydown', ({ key }) => {
    if (key === 'Escape') ownNode.close();
  });
  draw();
  await begin();
  draw();
}
addEventListener('keydown', (event) => {
  if (closestTo(event, event.key === ' ' ? 'input,select,button,summary' : 'input,select,.space-time'))
    return;
  const run = { ' ': handlers.play, ArrowLeft: handlers.back, ArrowRight: handlers.forward }[event.key];
  if (run === undefined) return;
  event.preventDefault();
  run();
});
requestFrame();

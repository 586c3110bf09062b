/** Ties the player to the page. */
import { render } from 'lit-html';
import { defaultSetup } from '../open-scenario.ts';
import { mutantNamed } from '../../../support/mutants.ts';
import { selectCases } from '../../../conformance/cases/all-cases.ts';
import { runCasesInVirtualTime } from '../../rules.ts';
import { linkedIn, linkTo } from '../link.ts';
import { Player } from './player.mjs';
import { view } from './view.mjs';

const player = new Player();
const state = {
  player,
  chosen: null,
  language: navigator.language.startsWith('zh') ? 'zh' : 'en',
  notice: undefined,
  answer: undefined,
};

const draw = () => {
  document.documentElement.lang = state.language;
  render(view({ ...state, does }), document.body);
};

/** Runs something that may take a while, and draws the page again. */
const then =
  (run) =>
  async (...given) => {
    state.notice = undefined;
    await run(...given);
    draw();
  };

const seedMax = 1_000_000;
const does = {
  act: then((...acts) => player.act(...acts)),
  choose: then((node) => (state.chosen = state.chosen === node ? null : node)),
  scene: then((name) => (name === '' ? begin() : open({ scene: name }))),
  language: then((language) => (state.language = language)),
  seek: then((atNs) => {
    player.isPlaying = false;
    player.seek(atNs);
  }),
  play: then(() => (player.isPlaying = !player.isPlaying)),
  back: then(() => player.back()),
  forward: then(() => player.forward()),
  goOn: then(() => player.goOn()),
  speed: then((factor) => (player.factor *= factor)),
  restart: then(() => begin(Number(document.querySelector('#rate').value))),
  press: then((event) => {
    const { node, link } = event.target.closest('[data-node],[data-link]')?.dataset ?? {};
    if (node !== undefined) state.chosen = node;
    if (link !== undefined) state.chosen = link.split(' ')[0];
  }),
  ask: then(async (question, mutant) => {
    if (question === '') return;
    const wrong = mutant === '' ? {} : { mutant: mutantNamed(mutant) };
    const [answer] = await runCasesInVirtualTime({ seed: 1, questions: selectCases(question), ...wrong });
    state.answer = answer;
  }),
  link: then(async () => {
    history.replaceState(null, '', linkTo(linked()));
    state.notice = await navigator.clipboard?.writeText(location.href).then(
      () => 'copied',
      () => undefined,
    );
  }),
};

/** The link to the present view. */
function linked() {
  const { experiment, scene, atNs } = player;
  const atMs = atNs / 1e6;
  if (scene !== null) return { scene: scene.name, atMs };
  return player.isDrawn ? linkedIn(location.hash) : { setup: experiment.setup, acts: experiment.acts, atMs };
}

async function begin(rate = 0) {
  const seed = Math.floor(Math.random() * seedMax);
  await player.openMade({ setup: { ...defaultSetup, seed, rate } });
  player.isPlaying = true;
}

async function open(to) {
  if ('seed' in to) await player.openDrawn(to.seed, to.mutant);
  else if ('scene' in to) await player.openScene(to.scene, to.atMs);
  else await player.openMade(to);
  // A scene begins with a sentence to be read.
  player.isPlaying = 'seed' in to;
}

async function follow() {
  const to = linkedIn(location.hash);
  if (to === undefined && location.hash.length > 1) state.notice = 'badLink';
  await open(to ?? { scene: '' });
  draw();
}

let lastMs = performance.now();
async function frame(nowMs) {
  const tookMs = nowMs - lastMs;
  lastMs = nowMs;
  try {
    if (await player.frame(tookMs)) draw();
  } finally {
    // The error of an action goes to the browser's console, and the page keeps running.
    requestAnimationFrame(frame);
  }
}

// Keys need an open experiment.
await follow();
addEventListener('hashchange', follow);
addEventListener('keydown', (event) => {
  if (event.target.closest('input,select,button,summary')) return;
  const run = { ' ': does.play, ArrowLeft: does.back, ArrowRight: does.forward }[event.key];
  if (run === undefined) return;
  event.preventDefault();
  run();
});
requestAnimationFrame(frame);

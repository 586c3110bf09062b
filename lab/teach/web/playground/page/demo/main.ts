/** The cluster on the site's home page: reference nodes, whose leader crashes now and then. The fragment is the language. */
import { html, render } from 'lit-html';
import { unsafeHTML } from 'lit-html/directives/unsafe-html.js';
import { renderRing } from '../../../../../explain/diagram/ring.ts';
import { closestTo, find } from '../../../../../support/page/elements.ts';
import type { PlaygroundAction } from '../../actions.ts';
import { defaultSetup, inNs } from '../../setup.ts';
import { Player } from '../player.ts';
import { translatorFor } from '../texts.ts';

const captions = {
  en: 'Five nodes run Raft in this page. Click one to crash or restart it.',
  zh: '五个节点正在本页运行 Raft。点击节点可以终止或重启它。',
};
const language = location.hash === '#zh' ? 'zh' : 'en';
/** All events stay in memory, so the cluster starts again after this time. */
const longestNs = inNs(60_000);
const periodNs = inNs(500);
const isStill = matchMedia('(prefers-reduced-motion)').matches;

const player = new Player(undefined);
let turn = 0;
/** After a click, only the visitor crashes and restarts nodes. */
let isManual = false;

async function begin(): Promise<void> {
  turn = isStill ? 1 : 0;
  await player.openExperiment({ setup: defaultSetup, atMs: isStill ? 500 : 100 });
}

function nextActions(): PlaygroundAction[] {
  const { nodes } = player.moment;
  const node = nodes.find(({ role, state }) => role === 'leader' && state === 'up')?.id;
  if (node === undefined) return [];
  if (isManual || turn % 2 === 1) return [{ do: 'write', node, key: 'x', value: String(turn) }];
  const down = nodes.find(({ state }) => state === 'down');
  return [down === undefined ? { do: 'kill', node } : { do: 'start', node: down.id }];
}

function press(event: Event): void {
  const pressed = closestTo(event, '[data-node]')?.dataset.node;
  const node = player.moment.nodes.find(({ id }) => id === pressed);
  if (node === undefined) return;
  isManual = true;
  void player.act({ do: node.state === 'down' ? 'start' : 'kill', node: node.id });
}

function togglePlaying(): void {
  player.isPlaying = !player.isPlaying;
  draw();
}

function draw(): void {
  const label = translatorFor(language)(player.isPlaying ? 'pause' : 'play');
  render(
    html`<div class="ring" @pointerdown=${press}>${unsafeHTML(renderRing(player.moment).text)}</div>
      <p class="soft">${captions[language]} <button @click=${togglePlaying}>${label}</button></p>`,
    find('#demo', HTMLElement),
  );
}

async function play(tookMs: number): Promise<void> {
  if (!(await player.frame(tookMs))) return;
  if (player.atNs > longestNs) await begin();
  else if (player.atNs > (turn + 1) * periodNs) {
    turn += 1;
    await player.act(...nextActions());
  }
  draw();
}

function requestFrame(lastMs: number): void {
  requestAnimationFrame((nowMs) => void play(Math.max(0, nowMs - lastMs)).then(() => requestFrame(nowMs)));
}

document.documentElement.lang = language;
await begin();
player.isPlaying = !isStill;
draw();
requestFrame(performance.now());

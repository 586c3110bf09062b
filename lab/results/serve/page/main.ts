/**
 * The script of the live page. It displays the HTML that the server streams, and posts the user's actions.
 */
import { closestTo, find } from '../../../support/page/elements.ts';
import type { PageUpdate } from '../watch.ts';

const byId = (id: string): HTMLElement | null => document.getElementById(id);
/** The actions that are waiting for a response, so that a double click sends only one request. */
const pendingActions = new Set<string>();

const updates = new EventSource('live');
updates.onopen = () => showProblem('');
updates.onmessage = ({ data }: MessageEvent<string>) => {
  for (const [id, html] of Object.entries(JSON.parse(data) as PageUpdate)) put(byId(id), html);
};
updates.onerror = () =>
  showProblem('The connection to raft-lab was lost. The report is in the folder of the run.');

/** Replaces an element's content, and keeps the keyboard focus on the child with the same id. */
function put(element: Element | null, html: string): void {
  if (element === null) return;
  const focused = element.contains(document.activeElement) ? (document.activeElement?.id ?? '') : '';
  element.innerHTML = html;
  if (focused !== '') byId(focused)?.focus();
}

function showProblem(sentence: string): void {
  find('#problem', HTMLElement).textContent = sentence;
}

function choose(node: string): void {
  for (const card of document.querySelectorAll<HTMLElement>('.nodes [data-node]'))
    card.ariaPressed = String(card.dataset.node === node);
  for (const panel of document.querySelectorAll<HTMLElement>('[data-of]'))
    panel.hidden = panel.dataset.of !== node;
  find('#hint', HTMLElement).hidden = true;
}

async function postAction(action: string): Promise<void> {
  if (pendingActions.has(action)) return;
  pendingActions.add(action);
  const headers = { 'content-type': 'application/json' };
  try {
    const response = await fetch('acts', { method: 'POST', headers, body: action });
    showProblem(response.ok ? '' : await response.text());
  } catch {
    showProblem('raft-lab is not responding.');
  }
  pendingActions.delete(action);
}

addEventListener('click', (event) => {
  const action = closestTo(event, '[data-act]')?.dataset.act;
  if (action !== undefined) void postAction(action);
  const node = closestTo(event, '.nodes [data-node]')?.dataset.node;
  if (node !== undefined) choose(node);
});
// Use pointerdown instead of click, because the node diagram can be re-rendered between press and release,
// which would lose the click.
find('#ring', HTMLElement).addEventListener('pointerdown', (event) => {
  const node = closestTo(event, '[data-node]')?.dataset.node;
  if (node !== undefined && byId('hint') !== null) choose(node);
});

/**
 * The script of the live page. It displays the HTML that the server streams, and posts the user's actions.
 */
const byId = (id) => document.getElementById(id);
const token = new URLSearchParams(location.hash.slice(1)).get('token');
/** The actions that are waiting for a response, so that a double click sends only one request. */
const pendingActions = new Set();

const updates = new EventSource('live');
updates.onopen = () => showProblem('');
updates.onmessage = ({ data }) => {
  for (const [id, html] of Object.entries(JSON.parse(data))) put(byId(id), html);
};
updates.onerror = () =>
  showProblem('The connection to raft-lab was lost. The report is in the folder of the run.');

/** Replaces an element's content, and keeps the keyboard focus on the child with the same id. */
function put(element, html) {
  if (element === null) return;
  const focused = element.contains(document.activeElement) ? document.activeElement.id : '';
  element.innerHTML = html;
  if (focused !== '') byId(focused)?.focus();
}

function showProblem(sentence) {
  byId('problem').textContent = sentence;
}

function choose(node) {
  for (const card of document.querySelectorAll('.nodes [data-node]'))
    card.ariaPressed = String(card.dataset.node === node);
  for (const panel of document.querySelectorAll('[data-of]')) panel.hidden = panel.dataset.of !== node;
  byId('hint').hidden = true;
}

async function postAction(action) {
  if (pendingActions.has(action)) return;
  pendingActions.add(action);
  const headers = { 'content-type': 'application/json', authorization: `Bearer ${token}` };
  try {
    const response = await fetch('acts', { method: 'POST', headers, body: action });
    showProblem(response.ok ? '' : await response.text());
  } catch {
    showProblem('raft-lab is not responding.');
  }
  pendingActions.delete(action);
}

addEventListener('click', ({ target }) => {
  const action = target.closest('[data-act]')?.dataset.act;
  if (action !== undefined) postAction(action);
  const node = target.closest('.nodes [data-node]')?.dataset.node;
  if (node !== undefined) choose(node);
});
// Use pointerdown instead of click, because the node diagram can be re-rendered between press and release,
// which would lose the click.
byId('ring').addEventListener('pointerdown', ({ target }) => {
  const node = target.closest('[data-node]')?.dataset.node;
  if (node !== undefined && byId('hint') !== null) choose(node);
});

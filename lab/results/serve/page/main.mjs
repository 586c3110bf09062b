/** The program of a live page: it shows the server's drawings, and sends it the pressed buttons. */
const byId = (id) => document.getElementById(id);
const token = new URLSearchParams(location.hash.slice(1)).get('token');
/** Acts that were not answered yet. */
const openActs = new Set();

const news = new EventSource('live');
news.onopen = () => say('');
news.onmessage = ({ data }) => {
  for (const [id, html] of Object.entries(JSON.parse(data))) put(byId(id), html);
};
news.onerror = () => say('raft-lab does not answer any more. The report of the run is in its folder.');

/** The focus stays on the element with the same id, if there still is one. */
function put(element, html) {
  if (element === null) return;
  const focused = element.contains(document.activeElement) ? document.activeElement.id : '';
  element.innerHTML = html;
  if (focused !== '') byId(focused)?.focus();
}

function say(sentence) {
  byId('problem').textContent = sentence;
}

function choose(node) {
  for (const card of document.querySelectorAll('.nodes [data-node]'))
    card.ariaPressed = String(card.dataset.node === node);
  for (const panel of document.querySelectorAll('[data-of]')) panel.hidden = panel.dataset.of !== node;
  byId('hint').hidden = true;
}

async function act(what) {
  if (openActs.has(what)) return;
  openActs.add(what);
  const headers = { 'content-type': 'application/json', authorization: `Bearer ${token}` };
  try {
    const answer = await fetch('acts', { method: 'POST', headers, body: what });
    say(answer.ok ? '' : await answer.text());
  } catch {
    say('raft-lab does not answer.');
  }
  openActs.delete(what);
}

addEventListener('click', ({ target }) => {
  const what = target.closest('[data-act]')?.dataset.act;
  if (what !== undefined) act(what);
  const node = target.closest('.nodes [data-node]')?.dataset.node;
  if (node !== undefined) choose(node);
});
// The picture is drawn anew so often that a press may end on another one than it began on.
byId('ring').addEventListener('pointerdown', ({ target }) => {
  const node = target.closest('[data-node]')?.dataset.node;
  if (node !== undefined && byId('hint') !== null) choose(node);
});

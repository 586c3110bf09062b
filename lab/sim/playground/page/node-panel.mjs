/** The buttons that act on one node and its links. */
import { html, nothing } from 'lit-html';

const button = (label, run) => html`<button @click=${run}>${label}</button>`;

export function nodePanel({ player, chosen, say, act, choose, nodes }) {
  const node = nodes.find(({ id }) => id === chosen);
  if (node === undefined || player.isDrawn) return nothing;
  const { id, state, role } = node;
  const leader = nodes.find((one) => one.role === 'leader' && one.state === 'up');
  const voters = leader?.voters ?? node.voters;
  const others = nodes.filter((one) => one.id !== id);
  const { cuts } = player.moment;
  const isCut = (other) => cuts.some(({ from, to }) => from === other && to === id);
  const isOff = others.every((other) => isCut(other.id));
  const value = `v${player.experiment.acts.length + 1}`;
  const does = (name, more = {}) => button(say(name), () => act({ do: name, node: id, ...more }));
  const running = [
    does('write', { key: 'x', value }),
    does('read', { key: 'x' }),
    does('kill'),
    does('cut-power'),
    does(state === 'paused' ? 'resume' : 'pause'),
    role === 'leader' ? nothing : does('lead'),
    does('snapshot'),
  ];
  const isVoter = voters.includes(id);
  const nextVoters = isVoter ? voters.filter((one) => one !== id) : [...voters, id].toSorted();
  return html`<section class="panel acts" aria-label=${id}>
    <h2>${id} <button aria-label=${say('close')} @click=${() => choose(id)}>✕</button></h2>
    <div class="row buttons">
      ${state === 'down' ? does('start') : running} ${does(isOff ? 'rejoin' : 'isolate')}
      ${button(say(isVoter ? 'remove' : 'add'), () => act({ do: 'voters', nodes: nextVoters }))}
    </div>
    <h3>${say('links')}</h3>
    <div class="row">
      ${others.map((other) => linkButtons({ player, say, act, link: [id, other.id], isCut: isCut(other.id) }))}
    </div>
  </section>`;
}

/** Links are changed one by one; a node that is cut off as a whole is reconnected as a whole. */
function linkButtons({ player, say, act, link, isCut }) {
  const name = link.toSorted().join('~');
  const latest = player.experiment.acts.findLast((one) => one.act.link?.toSorted().join('~') === name);
  const isChanged = latest !== undefined && latest.act.do !== 'heal';
  const choices = isChanged ? ['heal'] : isCut ? [] : ['cut', 'slow'];
  const buttons = choices.map((choice) => html` ${button(say(choice), () => act({ do: choice, link }))}`);
  return html`<span class=${isCut ? 'is-cut' : ''}><b>${link[1]}</b>${buttons}</span>`;
}

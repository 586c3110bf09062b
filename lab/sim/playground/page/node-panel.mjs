/** Renders the action buttons for the selected node and its links. */
import { html, nothing } from 'lit-html';

const button = (label, run) => html`<button @click=${run}>${label}</button>`;

export function nodePanel({ player, chosen, translate, act, choose, nodes }) {
  const node = nodes.find(({ id }) => id === chosen);
  if (node === undefined || player.isGenerated) return nothing;
  const { id, state, role } = node;
  const leader = nodes.find((peer) => peer.role === 'leader' && peer.state === 'up');
  const voters = leader?.voters ?? node.voters;
  const others = nodes.filter((other) => other.id !== id);
  const { cuts } = player.moment;
  const isCut = (other) => cuts.some(({ from, to }) => from === other && to === id);
  const isOff = others.every((other) => isCut(other.id));
  const value = `v${player.experiment.acts.length + 1}`;
  const actionButton = (name, more = {}) =>
    button(translate(name), () => act({ do: name, node: id, ...more }));
  // The simulation protocol has no leadership transfer.
  const has = (feature) =>
    !player.isOwn || (feature !== 'transfer' && player.experiment.features.includes(feature));
  const running = [
    actionButton('write', { key: 'x', value }),
    actionButton('read', { key: 'x' }),
    actionButton('kill'),
    actionButton('cut-power'),
    actionButton(state === 'paused' ? 'resume' : 'pause'),
    role === 'leader' || !has('transfer') ? nothing : actionButton('lead'),
    has('snapshot') ? actionButton('snapshot') : nothing,
  ];
  const isVoter = voters.includes(id);
  const nextVoters = isVoter ? voters.filter((other) => other !== id) : [...voters, id].toSorted();
  return html`<section class="panel acts" aria-label=${id}>
    <h2>${id} <button aria-label=${translate('close')} @click=${() => choose(id)}>✕</button></h2>
    <div class="row buttons">
      ${state === 'down' ? actionButton('start') : running} ${actionButton(isOff ? 'rejoin' : 'isolate')}
      ${has('membership') ? button(translate(isVoter ? 'remove' : 'add'), () => act({ do: 'voters', nodes: nextVoters })) : nothing}
    </div>
    <h3>${translate('links')}</h3>
    <div class="row">
      ${others.map((other) => linkButtons({ player, translate, act, link: [id, other.id], isCut: isCut(other.id) }))}
    </div>
  </section>`;
}

/**
 * Renders the buttons that cut, slow down or heal one network link. There are no buttons if the link is cut
 * only because one of its nodes is isolated. The user heals such a link by reconnecting the node.
 */
function linkButtons({ player, translate, act, link, isCut }) {
  const name = link.toSorted().join('~');
  const latest = player.experiment.acts.findLast((timed) => timed.act.link?.toSorted().join('~') === name);
  const isChanged = latest !== undefined && latest.act.do !== 'heal';
  const choices = isChanged ? ['heal'] : isCut ? [] : ['cut', 'slow'];
  const buttons = choices.map(
    (choice) => html` ${button(translate(choice), () => act({ do: choice, link }))}`,
  );
  return html`<span class=${isCut ? 'is-cut' : ''}><b>${link[1]}</b>${buttons}</span>`;
}

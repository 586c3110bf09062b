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
  return html`<section class="panel acts" aria-label=${id}>
    <h2>${id} <button aria-label=${say('close')} @click=${() => choose(id)}>✕</button></h2>
    <div class="row buttons">
      ${
        state === 'down'
          ? does('start')
          : html`${does('write', { key: 'x', value })} ${does('read', { key: 'x' })} ${does('kill')}
            ${does('cut-power')}
            ${
              state === 'paused'
                ? does('resume')
                : button(say('pause-node'), () => act({ do: 'pause', node: id }))
            }
            ${role === 'leader' ? nothing : does('lead')} ${does('snapshot')}`
      }
      ${isOff ? does('rejoin') : does('isolate')}
      ${
        voters.includes(id)
          ? button(say('remove'), () => act({ do: 'voters', nodes: voters.filter((one) => one !== id) }))
          : button(say('add'), () => act({ do: 'voters', nodes: [...voters, id].toSorted() }))
      }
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
  const touched = player.experiment.acts.findLast(
    ({ act: done }) => done.link !== undefined && done.link.toSorted().join('~') === name,
  )?.act.do;
  const isTouched = touched !== undefined && touched !== 'heal';
  return html`<span class=${isCut ? 'is-cut' : ''}
    ><b>${link[1]}</b> ${
      isTouched
        ? button(say('heal'), () => act({ do: 'heal', link }))
        : isCut
          ? nothing
          : html`${button(say('cut'), () => act({ do: 'cut', link }))}
            ${button(say('slow'), () => act({ do: 'slow', link }))}`
    }</span
  >`;
}

/** Renders the action buttons for the selected node and its links. */
import { html, nothing } from 'lit-html';
import type { NodeId } from '../../../../formats/history/history.ts';
import type { NodeMoment } from '../../../../explain/diagram/moment.ts';
import type { PlaygroundAction, TimedAction } from '../actions.ts';
import type { Rendered, ViewContext } from './view-context.ts';

type NodeAction = Extract<PlaygroundAction, { node: string }>;

const button = (label: string, run: () => void): Rendered => html`<button @click=${run}>${label}</button>`;

export function nodePanel(nodes: readonly NodeMoment[], context: ViewContext): Rendered {
  const { player, chosen, translate } = context;
  const { act, choose } = context.handlers;
  const { controlled, own } = player;
  const node = nodes.find(({ id }) => id === chosen);
  if (node === undefined || controlled === undefined) return nothing;
  const { id, state, role } = node;
  const leader = nodes.find((peer) => peer.role === 'leader' && peer.state === 'up');
  const voters = leader?.voters ?? node.voters;
  const others = nodes.filter((other) => other.id !== id);
  const { cuts } = player.moment;
  const isCut = (other: NodeId): boolean => cuts.some(({ from, to }) => from === other && to === id);
  const isOff = others.every((other) => isCut(other.id));
  const value = `v${controlled.acts.length + 1}`;
  const buttonFor = (action: NodeAction): Rendered => button(translate(action.do), () => act(action));
  const actionButton = (name: Exclude<NodeAction['do'], 'write' | 'read'>): Rendered =>
    buttonFor({ do: name, node: id });
  // The simulation protocol has no leadership transfer.
  const has = (feature: 'transfer' | 'snapshot' | 'membership'): boolean =>
    own === undefined || (feature !== 'transfer' && own.features.includes(feature));
  const running = [
    buttonFor({ do: 'write', node: id, key: 'x', value }),
    buttonFor({ do: 'read', node: id, key: 'x' }),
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
      ${others.map((other) => linkButtons([id, other.id], isCut(other.id), controlled.acts, context))}
    </div>
  </section>`;
}

/**
 * Renders the buttons that cut, slow down or heal one network link. There are no buttons if the link is cut
 * only because one of its nodes is isolated. The user heals such a link by reconnecting the node.
 */
function linkButtons(
  link: [NodeId, NodeId],
  isCut: boolean,
  acts: readonly TimedAction[],
  { translate, handlers }: ViewContext,
): Rendered {
  const name = link.toSorted().join('~');
  const latest = acts.findLast(({ act }) => 'link' in act && act.link.toSorted().join('~') === name);
  const isChanged = latest !== undefined && latest.act.do !== 'heal';
  const choices: readonly ('heal' | 'cut' | 'slow')[] = isChanged ? ['heal'] : isCut ? [] : ['cut', 'slow'];
  const buttons = choices.map(
    (choice) => html` ${button(translate(choice), () => handlers.act({ do: choice, link }))}`,
  );
  return html`<span class=${isCut ? 'is-cut' : ''}><b>${link[1]}</b>${buttons}</span>`;
}

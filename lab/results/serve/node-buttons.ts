/** Renders the buttons for the actions that are currently possible on a real node and its links. */
import type { NodeMoment } from '../../explain/diagram/moment.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { joined, markup, type Markup } from '../../support/escape.ts';
import { isRemovedBy, type ButtonAction } from './actions.ts';
import type { LiveRun } from './live-run.ts';

const labels: Readonly<Record<ButtonAction['do'], string>> = {
  write: 'write x0',
  read: 'read x0',
  lead: 'make leader',
  snapshot: 'take a snapshot',
  kill: 'kill',
  'cut-power': 'cut power',
  start: 'start',
  pause: 'pause',
  resume: 'resume',
  isolate: 'isolate',
  rejoin: 'reconnect',
  remove: 'remove from voters',
  return: 'add to voters',
  add: 'add to voters',
  dismiss: 'remove from voters',
  cut: 'cut',
  slow: 'slow down',
  heal: 'heal',
};

export function nodeButtons(run: LiveRun, node: NodeMoment): Markup {
  const { id } = node;
  const hasFaultFor = (action: ButtonAction): boolean =>
    run.activeFaults.some((fault) => isRemovedBy(action, fault));
  const others = run.moment.nodes.filter((peer) => peer.id !== id && peer.state === 'up');
  return joined([
    markup`<h2>${id}</h2><div class="row buttons">`,
    ...actionsOn(run, node, hasFaultFor).map((action) => button({ do: action, node: id })),
    markup`</div>`,
    ...(node.state !== 'up' || others.length === 0
      ? []
      : [
          markup`<h3>Links to</h3><div class="row">`,
          ...others.map((other) => linkButtons([id, other.id], hasFaultFor)),
          markup`</div>`,
        ]),
  ]);
}

function actionsOn(
  { plan, members }: LiveRun,
  { id, state, role }: NodeMoment,
  hasFaultFor: (action: ButtonAction) => boolean,
): Exclude<ButtonAction, { readonly link: unknown }>['do'][] {
  const isMember = members.voters.includes(id);
  const isSpare = !plan.voters.includes(id);
  const change = isSpare ? (isMember ? 'dismiss' : 'add') : isMember ? 'remove' : 'return';
  if (state === 'paused') return ['resume'];
  if (state !== 'up') return hasFaultFor({ do: 'start', node: id }) ? ['start'] : isSpare ? ['add'] : [];
  return [
    ...(['write', 'read', 'kill', 'cut-power', 'pause'] as const),
    ...(['snapshot', hasFaultFor({ do: 'rejoin', node: id }) ? 'rejoin' : 'isolate', change] as const),
    // The "make leader" button comes last, so that the other buttons do not move when it appears or
    // disappears.
    ...(role === 'leader' ? [] : (['lead'] as const)),
  ];
}

function linkButtons(link: [NodeId, NodeId], hasFaultFor: (action: ButtonAction) => boolean): Markup {
  const actions = hasFaultFor({ do: 'heal', link }) ? (['heal'] as const) : (['cut', 'slow'] as const);
  return markup`<span><b>${link[1]}</b> ${joined(
    actions.map((action) => button({ do: action, link })),
    ' ',
  )}</span>`;
}

/**
 * Renders an action's button. Its id is stable, so that the page can restore the keyboard focus after an
 * update.
 */
function button(action: ButtonAction): Markup {
  const about = 'link' in action ? action.link : [action.node];
  const label = 'link' in action ? markup` aria-label="${`${labels[action.do]} ${about.join(' – ')}`}"` : '';
  return markup`<button id="${[replacedButtons[action.do] ?? action.do, ...about].join('-')}" data-act="${JSON.stringify(action)}"${label}>${labels[action.do]}</button>`;
}

/**
 * Maps each undo action to the action that it undoes. The two buttons replace each other and share an element
 * id, so that the keyboard focus stays in place.
 */
const replacedButtons: Readonly<Partial<Record<ButtonAction['do'], ButtonAction['do']>>> = {
  start: 'kill',
  resume: 'pause',
  rejoin: 'isolate',
  return: 'remove',
  dismiss: 'add',
  heal: 'cut',
};

/**
 * The acts that are possible on one node and its links now: the buttons of the playground, for a real node.
 */
import type { NodeMoment } from '../diagram/moment.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { escaped } from '../../support/escape.ts';
import { isEndedBy, type ButtonAct } from './acts.ts';
import type { LiveRun } from './live-run.ts';

const labels: Readonly<Record<ButtonAct['do'], string>> = {
  write: 'write x0',
  read: 'read x0',
  lead: 'make it lead',
  snapshot: 'take a snapshot',
  kill: 'kill',
  'cut-power': 'cut the power',
  start: 'start',
  pause: 'pause',
  resume: 'resume',
  isolate: 'cut off',
  rejoin: 'reconnect',
  remove: 'remove from the voters',
  return: 'add to the voters',
  add: 'add to the voters',
  dismiss: 'remove from the voters',
  cut: 'cut',
  slow: 'slow down',
  heal: 'heal',
};

export function nodeButtons(run: LiveRun, node: NodeMoment): string {
  const { id } = node;
  const isStruck = (act: ButtonAct): boolean => run.inForce.some((one) => isEndedBy(act, one));
  const others = run.moment.nodes.filter((one) => one.id !== id && one.state === 'up');
  return [
    `<h2>${escaped(id)}</h2><div class="row buttons">`,
    ...actsOn(run, node, isStruck).map((act) => button({ do: act, node: id })),
    '</div>',
    ...(node.state !== 'up' || others.length === 0
      ? []
      : [
          '<h3>Links to</h3><div class="row">',
          ...others.map((other) => linkButtons([id, other.id], isStruck)),
          '</div>',
        ]),
  ].join('');
}

function actsOn(
  { plan, members }: LiveRun,
  { id, state, role }: NodeMoment,
  isStruck: (act: ButtonAct) => boolean,
): Exclude<ButtonAct, { readonly link: unknown }>['do'][] {
  const isMember = members.voters.includes(id);
  const isSpare = !plan.voters.includes(id);
  const change = isSpare ? (isMember ? 'dismiss' : 'add') : isMember ? 'remove' : 'return';
  if (state === 'paused') return ['resume'];
  if (state !== 'up') return isStruck({ do: 'start', node: id }) ? ['start'] : isSpare ? ['add'] : [];
  return [
    ...(['write', 'read', 'kill', 'cut-power', 'pause'] as const),
    ...(['snapshot', isStruck({ do: 'rejoin', node: id }) ? 'rejoin' : 'isolate', change] as const),
    // Last, so that no button moves when leadership does.
    ...(role === 'leader' ? [] : (['lead'] as const)),
  ];
}

function linkButtons(link: [NodeId, NodeId], isStruck: (act: ButtonAct) => boolean): string {
  const acts = isStruck({ do: 'heal', link }) ? (['heal'] as const) : (['cut', 'slow'] as const);
  return `<span><b>${escaped(link[1])}</b> ${acts.map((act) => button({ do: act, link })).join(' ')}</span>`;
}

/** By its id, the page finds the focused button again when its neighbours have changed. */
function button(act: ButtonAct): string {
  const about = 'link' in act ? act.link : [act.node];
  const label = 'link' in act ? ` aria-label="${escaped(`${labels[act.do]} ${about.join(' – ')}`)}"` : '';
  return `<button id="${escaped([places[act.do] ?? act.do, ...about].join('-'))}" data-act="${escaped(JSON.stringify(act))}"${label}>${labels[act.do]}</button>`;
}

/** A button that undoes another takes its place, and the focus. */
const places: Readonly<Partial<Record<ButtonAct['do'], ButtonAct['do']>>> = {
  start: 'kill',
  resume: 'pause',
  rejoin: 'isolate',
  return: 'remove',
  dismiss: 'add',
  heal: 'cut',
};

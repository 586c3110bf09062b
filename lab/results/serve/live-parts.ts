/** Renders the parts of a live page that change during the run. */
import { termColour } from '../diagram/colours.ts';
import { describeRole, type NodeMoment } from '../diagram/moment.ts';
import { renderRing } from '../diagram/ring.ts';
import { renderSpaceTime } from '../diagram/space-time.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { escaped } from '../../support/escape.ts';
import { phaseLabels } from '../../run/progress.ts';
import type { LiveRun } from './live-run.ts';
import { nodeButtons } from './node-buttons.ts';

/** Maps element ids to their inner HTML. */
export type Parts = Readonly<Record<string, string>>;

/** The time span of the space-time diagram. */
const recentWindowNs = 20e9;
/** Above this many operations per second, the request table changes too fast to read and is omitted. */
const readableRate = 50;

/** The element ids of a node's card and of its action panel. */
export const cardOf = (node: NodeId): string => `node-${node}`;
export const panelOf = (node: NodeId): string => `acts-${node}`;

/**
 * Renders the parts that are refreshed on every update.
 * @param isDriven whether the page can control the cluster
 */
export function quickParts(run: LiveRun, isDriven: boolean): Parts {
  const { moment, progress } = run;
  const buttons = (node: NodeMoment) => (progress.phase === 'faults' ? nodeButtons(run, node) : '');
  return {
    ring: renderRing(moment),
    ...(isDriven ? Object.fromEntries(moment.nodes.map((node) => [panelOf(node.id), buttons(node)])) : {}),
  };
}

/**
 * Renders the parts that change with every request. They are refreshed only once per second, to limit the
 * load on the browser.
 */
export function steadyParts(run: LiveRun): Parts {
  const { moment, plan } = run;
  return {
    numbers: numbers(run),
    lately: renderSpaceTime(run.recentWindow(recentWindowNs)),
    ...(plan.workload.rate > readableRate ? {} : { requests: run.requests.rows() }),
    ...Object.fromEntries(moment.nodes.map((node) => [cardOf(node.id), card(node, run)])),
  };
}

/** Renders the same progress rows that the terminal shows. */
function numbers({ progress, nowNs }: LiveRun): string {
  const { counts, faults, alarms, leader, term, phase } = progress;
  const row = (name: string, value: string, mark = ''): string =>
    `<dt class="soft">${name}</dt><dd class="${mark}">${escaped(value)}</dd>`;
  return [
    row('phase', `${phaseLabels[phase]}, at ${Math.floor(nowNs / 1e9)} s`),
    row('clients', `${progress.okPerSecond(nowNs)} ok/s`),
    row('', `${counts.ok} ok, ${counts.fail} refused, ${counts.info} unknown`),
    leader === undefined
      ? row('leader', 'none', 'word undecided')
      : row('leader', `${leader} in term ${term}`),
    row(
      'faults',
      faults.size === 0 ? 'none active' : [...faults.values()].join(' · '),
      faults.size === 0 ? '' : 'word fail',
    ),
    ...alarms.map((alarm) => row('alarm', alarm, 'word fail')),
  ].join('');
}

function card({ id, state, role, term, commitIndex, lastIndex }: NodeMoment, { members }: LiveRun): string {
  const isMember = members.voters.includes(id) || members.learners.includes(id);
  // A spare node reports no status until it is added.
  const figures = term === 0 ? [] : [`term ${term}`, `committed ${commitIndex} of ${lastIndex}`];
  const rest = [...figures, ...(isMember ? [] : ['not a member'])].join(', ');
  return `<i style="--term:${termColour(term)}"></i><b>${escaped(id)}</b> ${describeRole({ state, role })} <span class="soft">${rest}</span>`;
}

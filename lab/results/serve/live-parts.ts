/** Renders the changing content on the web page of a run in progress. */
import { termColour } from '../../explain/diagram/colours.ts';
import { describeRole, type NodeMoment } from '../../explain/diagram/moment.ts';
import { renderRing } from '../../explain/diagram/ring.ts';
import { renderSpaceTime } from '../../explain/diagram/space-time.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { joined, markup, nothing, type Markup } from '../../support/escape.ts';
import { phaseLabels } from '../../run/progress.ts';
import type { LiveRun } from './live-run.ts';
import { nodeButtons } from './node-buttons.ts';

/** Maps element ids to their inner HTML. */
export type Parts = Readonly<Record<string, Markup>>;

/** The space-time diagram shows the last 20 seconds of the run. */
const recentWindowNs = 20e9;
/** Above this many operations per second, the request table changes too fast to read and is omitted. */
const readableRate = 50;

/** The ids of the HTML elements that show a node's status (`cardOf`) and its action buttons (`panelOf`). */
export const cardOf = (node: NodeId): string => `node-${node}`;
export const panelOf = (node: NodeId): string => `acts-${node}`;

/**
 * Renders the page elements that are refreshed on every update: the ring of nodes and the action buttons.
 * @param isDriven whether the page can control the cluster
 */
export function frequentParts(run: LiveRun, isDriven: boolean): Parts {
  const { moment, progress } = run;
  const buttons = (node: NodeMoment) => (progress.phase === 'faults' ? nodeButtons(run, node) : nothing);
  return {
    ring: renderRing(moment),
    ...(isDriven ? Object.fromEntries(moment.nodes.map((node) => [panelOf(node.id), buttons(node)])) : {}),
  };
}

/**
 * Renders the page elements that change with every client request, such as the counters. They are refreshed
 * only once per second, to limit the load on the browser.
 */
export function perSecondParts(run: LiveRun): Parts {
  const { moment, plan } = run;
  return {
    numbers: numbers(run),
    lately: renderSpaceTime(run.recentWindow(recentWindowNs)),
    ...(plan.workload.rate > readableRate ? {} : { requests: run.requests.rows() }),
    ...Object.fromEntries(moment.nodes.map((node) => [cardOf(node.id), card(node, run)])),
  };
}

/** Renders the same progress rows that the terminal shows. */
function numbers({ progress, nowNs }: LiveRun): Markup {
  const { counts, faults, alarms, leader, phase } = progress;
  const row = (name: string, value: string, mark = ''): Markup =>
    markup`<dt class="soft">${name}</dt><dd class="${mark}">${value}</dd>`;
  return joined([
    row('phase', `${phaseLabels[phase]}, at ${Math.floor(nowNs / 1e9)} s`),
    row('clients', `${progress.okPerSecond(nowNs)} ok/s`),
    row('', `${counts.ok} ok, ${counts.fail} refused, ${counts.info} unknown`),
    leader === undefined
      ? row('leader', progress.knowsLeader ? 'none' : 'unknown', 'word undecided')
      : row('leader', `${leader}${progress.inTerm}`),
    row(
      'faults',
      faults.size === 0 ? 'none active' : [...faults.values()].join(' · '),
      faults.size === 0 ? '' : 'word fail',
    ),
    ...alarms.map((alarm) => row('alarm', alarm, 'word fail')),
  ]);
}

function card({ id, state, role, term, commitIndex, lastIndex }: NodeMoment, { members }: LiveRun): Markup {
  const isMember = members.voters.includes(id) || members.learners.includes(id);
  // Without a term there are no figures to show. A spare node, for example, reports none until it joins the
  // cluster.
  const figures = term <= 0 ? [] : [`term ${term}`, `committed ${commitIndex} of ${lastIndex}`];
  const rest = [...figures, ...(isMember ? [] : ['not a member'])].join(', ');
  return markup`<i style="--term:${termColour(term)}"></i><b>${id}</b> ${describeRole({ state, role })} <span class="soft">${rest}</span>`;
}

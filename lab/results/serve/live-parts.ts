/** The parts of a live page that change, drawn as HTML. */
import { termColour } from '../diagram/colours.ts';
import { standingWord, type NodeMoment } from '../diagram/moment.ts';
import { renderRing } from '../diagram/ring.ts';
import { renderSpaceTime } from '../diagram/space-time.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { escaped } from '../../support/escape.ts';
import { phaseWords } from '../../run/progress.ts';
import type { LiveRun } from './live-run.ts';
import { nodeButtons } from './node-buttons.ts';

/** HTML by the id of the element that holds it. */
export type Parts = Readonly<Record<string, string>>;

/** The length of the diagram of space and time. */
const latelyNs = 20e9;
/** Operations a second up to which a reader can follow them one by one. */
const readableRate = 50;

/** The ids of a node's elements. */
export const cardOf = (node: NodeId): string => `node-${node}`;
export const panelOf = (node: NodeId): string => `acts-${node}`;

/** The parts that are drawn again at once. @param isDriven whether somebody can act on this run */
export function quickParts(run: LiveRun, isDriven: boolean): Parts {
  const { moment, progress } = run;
  const buttons = (node: NodeMoment) => (progress.phase === 'faults' ? nodeButtons(run, node) : '');
  return {
    ring: renderRing(moment),
    ...(isDriven ? Object.fromEntries(moment.nodes.map((node) => [panelOf(node.id), buttons(node)])) : {}),
  };
}

/**
 * The parts that change with every request: drawing them once a second is enough, and costs the browser less.
 */
export function steadyParts(run: LiveRun): Parts {
  const { moment, plan } = run;
  return {
    numbers: numbers(run),
    lately: renderSpaceTime(run.lately(latelyNs)),
    ...(plan.workload.rate > readableRate ? {} : { requests: run.requests.rows() }),
    ...Object.fromEntries(moment.nodes.map((node) => [cardOf(node.id), card(node, run)])),
  };
}

/** The rows of the terminal. */
function numbers({ progress, nowNs }: LiveRun): string {
  const { counts, faults, alarms, leader, term, phase } = progress;
  const row = (name: string, value: string, mark = ''): string =>
    `<dt class="soft">${name}</dt><dd class="${mark}">${escaped(value)}</dd>`;
  return [
    row('phase', `${phaseWords[phase]}, at ${Math.floor(nowNs / 1e9)} s`),
    row('clients', `${progress.okPerSecond(nowNs)} answers a second`),
    row('', `${counts.ok} ok, ${counts.fail} refused, ${counts.info} unknown`),
    leader === undefined
      ? row('leader', 'nobody', 'word undecided')
      : row('leader', `${leader} in term ${term}`),
    row(
      'faults',
      faults.size === 0 ? 'none in force' : [...faults.values()].join(' · '),
      faults.size === 0 ? '' : 'word fail',
    ),
    ...alarms.map((alarm) => row('alarm', alarm, 'word fail')),
  ].join('');
}

function card({ id, state, role, term, commitIndex, lastIndex }: NodeMoment, { members }: LiveRun): string {
  const isMember = members.voters.includes(id) || members.learners.includes(id);
  // A spare has not said anything before it is added.
  const figures = term === 0 ? [] : [`term ${term}`, `committed ${commitIndex} of ${lastIndex}`];
  const rest = [...figures, ...(isMember ? [] : ['no voter'])].join(', ');
  return `<i style="--term:${termColour(term)}"></i><b>${escaped(id)}</b> ${standingWord({ state, role })} <span class="soft">${rest}</span>`;
}

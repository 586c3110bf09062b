/** The edits that shrinking tries in real time, each with the chance that it loses the failure. */
import { rateByDefault } from '../../formats/plan/scenario/scenario-file.ts';
import { isRequest } from '../../formats/plan/plan.ts';
import { endingVerbs } from '../../scenario/actions/endings.ts';
import type { ScenarioLine } from '../../scenario/scenario.ts';
import type { Simplification } from '../../search/flaky-shrinker.ts';
import { actionsOf, countOf, repaired, votersMin, withCount, type Draft } from './draft.ts';
import { withFewerNames } from './node-names.ts';

export interface DraftEdit extends Simplification {
  /** Sets some settings, or replaces the line at a position, by default with none. */
  readonly change: Omit<Partial<Draft>, 'lines'> | { readonly at: number; readonly text?: string };
}

/** About how often a failure needs a line of each sort. */
const risks = { witness: 0.6, fault: 0.4, setting: 0.3, request: 0.25, pause: 0.2, write: 0.15, read: 0.05 };

/**
 * @param key that of the operations which showed the failure
 * @param isSizeFixed whether the number of nodes must stay
 */
export function editsOf(draft: Draft, key: string | undefined, isSizeFixed: boolean): DraftEdit[] {
  const { nodes, rate = rateByDefault, seed } = draft;
  const settings = [
    nodes > votersMin && !isSizeFixed && { nodes: votersMin },
    nodes > votersMin + 2 && !isSizeFixed && { nodes: nodes - 2 },
    rate !== rateByDefault && { rate: undefined },
    rate > 4 * rateByDefault && { rate: Math.ceil(rate / 4) },
    seed !== undefined && { seed: undefined },
  ].flatMap((change) => (change ? { name: Object.entries(change).join(), risk: risks.setting, change } : []));
  const ofLines = actionsOf(draft).flatMap((action, at): DraftEdit[] => {
    // A name disappears with its last use.
    if (action.kind === 'let') return [];
    const name = `${action.text} #${draft.lines.slice(0, at).filter((text) => text === action.text).length}`;
    const removal = { name, risk: riskOf(action, key), change: { at } };
    const count = countOf(action);
    if (count === 1) return [removal];
    const text = withCount(action, Math.ceil(count / 4));
    return [removal, { name: `fewer in ${name}`, risk: risks.write, change: { at, text } }];
  });
  return [...settings, ...ofLines];
}

function riskOf(action: ScenarioLine, key: string | undefined): number {
  if ('f' in action) return key !== undefined && action.key === key ? risks.witness : risks[action.f];
  if (action.kind === 'inject') return isRequest(action.fault) ? risks.request : risks.fault;
  return action.kind in endingVerbs || ['elect', 'latency'].includes(action.kind) ? risks.fault : risks.pause;
}

export function edited(draft: Draft, edits: readonly DraftEdit[]): Draft {
  const lines: (string | undefined)[] = [...draft.lines];
  let result = draft;
  for (const { change } of edits)
    if (!('at' in change)) result = { ...result, ...change };
    else if (lines[change.at] !== undefined) lines[change.at] = change.text;
  return withFewerNames(repaired({ ...result, lines: lines.filter((text) => text !== undefined) }));
}

/** Counts the lines of the file, and adds a little for what makes a run costly. Each edit lowers the result. */
export function sizeOf(draft: Draft): number {
  const { lines, nodes, rate, seed } = draft;
  const loads = [(rate ?? 0) / rateByDefault, ...actionsOf(draft).map(countOf)];
  const doublings = loads.reduce((sum, load) => sum + Math.log2(Math.max(1, load)), 0);
  return lines.length + Number(rate !== undefined) + Number(seed !== undefined) + nodes + doublings / 4;
}

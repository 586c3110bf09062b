/** Renders the table of the nodes at one step of a failure: their logs, and the value of the key that failed. */
import { legible } from '../../check/format.ts';
import { joined, markup, nothing, type Markup } from '../../support/escape.ts';
import { renderIndexes, renderLog } from '../diagram/log-strip.ts';
import { noCommitIndex, unknownTerm, type NodeMoment } from '../diagram/moment.ts';
import type { Story, StoryStep } from '../story/story.ts';
import type { Text } from '../story/text.ts';
import type { LogPart } from '../story/watched-cluster.ts';
import { bilingual } from './html-page.ts';

const texts = {
  states: [
    { en: 'role', zh: '角色' },
    { en: 'term', zh: '任期' },
    { en: 'vote', zh: '投票' },
    { en: 'commit', zh: '提交' },
  ],
  log: { en: 'log', zh: '日志' },
  committed: { en: 'commit index', zh: '已提交到' },
  valueOf: (key: string): Text => ({ en: `value of ${key}`, zh: `${key} 的值` }),
  legend: {
    en: 'Colour and number show an entry’s term. Solid entries are known to be committed.',
    zh: '颜色和数字：条目的任期。实色：已知提交。',
  },
  marked: { en: ' Underlined indexes appear in the evidence.', zh: '下划线：证据所涉及的条目。' },
  commands: { en: ' Point at an entry to see its command.', zh: '指向条目可查看它的命令。' },
  unknown: {
    en: 'This view is based on the nodes’ status responses, which do not include log entries.',
    zh: '数据来自各节点的状态响应，日志条目未知。',
  },
} as const;

const valueMax = 16;

/** @param hasStates whether to list the roles, terms and votes, which a ring of nodes would show otherwise */
export function nodeTable(
  { steps, key, marked }: Pick<Story, 'steps' | 'key' | 'marked'>,
  { moment, part, mark, node: responder }: StoryStep,
  hasStates: boolean,
): Markup {
  // Show a column in all steps if any step has data for it, so that the table keeps its layout.
  const occurs = (of: (node: NodeMoment) => boolean): boolean =>
    steps.some((step) => step.moment.nodes.some(of));
  const hasLogs = hasStates || occurs(({ entries }) => entries.length > 0);
  const hasValues = occurs(({ registers }) => registers.size > 0);
  const row = (node: NodeMoment): Markup => {
    const { id, role, state, registers, commitIndex } = node;
    const leads = role === 'leader' && state === 'up' ? ' ★' : '';
    const log = hasLogs ? renderLog(node, part.from, part.count) : commitIndex;
    const value = shortened(registers.get(key ?? '') ?? '?');
    const rowClass = id === responder ? markup` class="responder ${mark ?? ''}"` : '';
    return markup`<tr${rowClass}><th>${id}${leads}</th>${hasStates ? stateCells(node) : nothing}<td>${log}</td>${hasStates ? endCell(node, part) : nothing}${hasValues ? markup`<td class="value mono">${value}</td>` : ''}</tr>`;
  };
  const states = hasStates ? texts.states.map((text) => bilingual('th', text)) : [];
  const head = hasLogs
    ? markup`${hasStates ? markup`<td></td>${states}` : bilingual('th', texts.log)}<td class="logs">${renderIndexes(part.from, part.count, marked)}</td>${hasStates ? markup`<td></td>` : nothing}`
    : markup`<td></td>${bilingual('th', texts.committed)}`;
  const more = marked.length > 0 ? texts.marked : texts.commands;
  const legend = { en: texts.legend.en + more.en, zh: texts.legend.zh + more.zh };
  return joined([
    markup`<table${hasStates ? markup` class="states"` : ''}><tr>${head}${hasValues ? bilingual('th', texts.valueOf(legible(key))) : ''}</tr>`,
    ...moment.nodes.map(row),
    markup`</table>`,
    bilingual('small', hasLogs ? legend : texts.unknown),
  ]);
}

function stateCells({ state, role, term, votedFor, commitIndex, unknown = [] }: NodeMoment): Markup[] {
  return [
    state === 'up' ? (role === 'unknown' ? '?' : role) : state,
    term === unknownTerm ? '?' : term,
    unknown.includes('votedFor') ? '?' : (votedFor ?? 'none'),
    unknown.includes('commitIndex') ? '?' : commitIndex === noCommitIndex ? '–' : commitIndex,
  ].map((text) => markup`<td>${text}</td>`);
}

/** Says where a log ends if that is out of view, so that the log does not look shorter than it is. */
function endCell({ lastIndex }: NodeMoment, { from, count }: LogPart): Markup {
  const isHidden = lastIndex > 0 && (lastIndex < from || lastIndex >= from + count);
  return markup`<td class="soft end">${isHidden ? `…${lastIndex}` : ''}</td>`;
}

function shortened(value: string): string {
  return value.length > valueMax ? `${value.slice(0, valueMax)}…` : value;
}

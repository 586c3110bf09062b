/** The properties on the page: broken or undecided ones with their evidence, and the rest in lines to unfold. */
import { describeExamined } from '../../support/check-outcome.ts';
import { escaped } from '../../support/escape.ts';
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Evidence, PropertyResult } from '../../check/property.ts';
import { promiseOf, type Judgement } from '../../check/verdict.ts';
import { listed, seconds } from '../../check/words.ts';
import { groupSkips } from './skips.ts';

const words: Readonly<Record<PropertyResult['verdict'], string>> = {
  pass: '✓ holds',
  fail: '✗ broken',
  undecided: '? undecided',
};

/** @returns the parts above and below the timeline */
export function propertyCards({ facts, properties, skipped }: Judgement, hasLogs: boolean) {
  const having = (verdict: PropertyResult['verdict']): readonly PropertyResult[] =>
    properties.filter((property) => property.verdict === verdict);
  const [broken, undecided, held] = [having('fail'), having('undecided'), having('pass')];
  /** The first piece of evidence is in sight, the others are more of the same. */
  const card = ({ name, verdict, evidence }: PropertyResult, at: number): string => {
    const [first = '', ...others] = evidence.map((one, place) =>
      evidenceBlock(one, facts, at === 0 && place === 0, hasLogs),
    );
    const more =
      others.length === 0
        ? ''
        : `<details><summary>${others.length} more</summary>${others.join('\n')}</details>`;
    return section(verdict, name, words[verdict], promiseOf(name), `${first}\n${more}`);
  };
  const ticks = held.map(({ name }) => `<span><b>✓</b> ${escaped(name)}</span>`);
  const rest = [
    ...(held.length === 0 ? [] : [line('pass', ticks.join(' '), held.map(quiet))]),
    ...(skipped.length === 0 ? [] : [skipList(skipped, broken.length === 0)]),
  ].join('\n');
  if (broken.length > 0) {
    const why = facts.phases.has('recover') ? '' : ', since the run ended before the cluster was healed';
    const names = undecided.map(({ name }) => escaped(name)).join(', ');
    // Beside a violation, undecided properties matter little: the run ended at it, or suffered from it.
    const doubts = line('undecided', `<b>?</b> Not decided${why}: ${names}`, undecided.map(quiet));
    return {
      first: `<h2>What went wrong</h2>${broken.map(card).join('\n')}`,
      rest: undecided.length === 0 ? rest : `${doubts}\n${rest}`,
    };
  }
  return undecided.length === 0
    ? { first: rest, rest: '' }
    : { first: `<h2>What is not decided</h2>${undecided.map(card).join('\n')}`, rest };
}

function skipList(skipped: Judgement['skipped'], isOpen: boolean): string {
  const items = groupSkips(skipped).map(
    ({ names, why }) => `<li><b>${escaped(names)}</b><br><span class="soft">${escaped(why)}</span></li>`,
  );
  const count = skipped.length === 1 ? '1 check' : `${skipped.length} checks`;
  return `<details class="line skipped"${isOpen ? ' open' : ''}><summary><b>–</b> ${count} skipped</summary><ul class="skips">${items.join('')}</ul></details>`;
}

function quiet(result: PropertyResult): string {
  const { name, verdict, evidence } = result;
  const summaries = [
    ...evidence.map(({ summary }) => summary),
    ...(result.verdict === 'pass' ? [`Examined ${describeExamined(result.examined)}.`] : []),
  ]
    .map((text) => `<p class="small">${escaped(text)}</p>`)
    .join('\n');
  return section(verdict, name, words[verdict], promiseOf(name), summaries);
}

function line(kind: string, summary: string, cards: readonly string[]): string {
  return `<details class="line ${kind}"><summary>${summary}</summary><div class="tiles">${cards.join('\n')}</div></details>`;
}

function section(kind: string, name: string, word: string, promise: string, content = ''): string {
  return [
    `<section class="property ${kind}" id="${escaped(name)}"><div class="row"><b class="name">${escaped(name)}</b>`,
    `<b class="word">${word}</b><span class="promise soft">${escaped(promise)}</span></div>${content}</section>`,
  ].join('');
}

/**
 * One piece of evidence: its sentence, the operations that show it, and the logs that say more.
 * @param isOpen whether the details are unfolded
 */
function evidenceBlock(
  { summary, events, details = [] }: Evidence,
  facts: Facts,
  isOpen: boolean,
  hasLogs: boolean,
): string {
  const text = details.length === 0 ? '' : `<pre tabindex="0">${details.map(escaped).join('\n')}</pre>`;
  const more = [text, whereToLook(events, facts, hasLogs)].join('\n');
  const folded =
    more.trim() === '' ? '' : `<details class="small"><summary>details</summary>${more}</details>`;
  return `<div class="evidence">\n<p>${escaped(summary)}</p>\n${isOpen ? more : folded}\n</div>`;
}

function whereToLook(lines: readonly number[], { history }: Facts, hasLogs: boolean): string {
  const events = lines.flatMap((line) => history[line] ?? []);
  const [first, last] = [events[0], events.at(-1)];
  if (first === undefined || last === undefined) return '';
  const logs = [...new Set(events.flatMap(nodesOf))].toSorted().map((node) => `nodes/${node}.log`);
  const output =
    hasLogs && logs.length > 0
      ? `<small>or read what the nodes printed from ${seconds(first.time)} to ${seconds(last.time)}: ${escaped(listed(logs))}</small>`
      : '';
  return `<p class="row"><button data-lines="${escaped(JSON.stringify(lines))}">Show on the timeline</button>${output}</p>`;
}

function nodesOf(event: HistoryEvent): readonly NodeId[] {
  if (event.process === 'nemesis') return event.value.nodes;
  return 'node' in event ? [event.node] : [];
}

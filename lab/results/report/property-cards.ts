/**
 * Renders the checked properties in `report.html`. Each failed or inconclusive property gets a card with its
 * evidence. Passed and skipped checks are grouped in collapsible sections.
 */
import { describeExamined } from '../../support/check-outcome.ts';
import { escaped } from '../../support/escape.ts';
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Evidence, PropertyResult } from '../../check/property.ts';
import { describeProperty, type Judgement } from '../../check/verdict.ts';
import { listed, seconds } from '../../check/format.ts';
import { groupSkips } from './skips.ts';

const words: Readonly<Record<PropertyResult['verdict'], string>> = {
  pass: '✓ passed',
  fail: '✗ failed',
  undecided: '? inconclusive',
};

/**
 * Returns two HTML fragments: `first` has the most important results, and `rest` has the remaining results in
 * collapsible groups.
 */
export function propertyCards({ facts, properties, skipped }: Judgement, hasLogs: boolean) {
  const having = (verdict: PropertyResult['verdict']): readonly PropertyResult[] =>
    properties.filter((property) => property.verdict === verdict);
  const [failed, undecided, passed] = [having('fail'), having('undecided'), having('pass')];
  /**
   * Renders one property. Only its first piece of evidence is expanded, because the others are usually
   * similar.
   */
  const card = ({ name, verdict, evidence }: PropertyResult, at: number): string => {
    const [first = '', ...others] = evidence.map((item, place) =>
      evidenceBlock(item, facts, at === 0 && place === 0, hasLogs),
    );
    const more =
      others.length === 0
        ? ''
        : `<details><summary>${others.length} more</summary>${others.join('\n')}</details>`;
    return section(verdict, name, words[verdict], describeProperty(name), `${first}\n${more}`);
  };
  const ticks = passed.map(({ name }) => `<span><b>✓</b> ${escaped(name)}</span>`);
  const rest = [
    ...(passed.length === 0 ? [] : [line('pass', ticks.join(' '), passed.map(compactCard))]),
    ...(skipped.length === 0 ? [] : [skipList(skipped, failed.length === 0)]),
  ].join('\n');
  if (failed.length > 0) {
    const why = facts.phases.has('recover') ? '' : ' because the run ended before the cluster was healed';
    const names = undecided.map(({ name }) => escaped(name)).join(', ');
    // If any property failed, the inconclusive properties are collapsed, because they are usually a side
    // effect of the failure.
    const inconclusiveLine = line(
      'undecided',
      `<b>?</b> Inconclusive${why}: ${names}`,
      undecided.map(compactCard),
    );
    return {
      first: `<h2>Failed checks</h2>${failed.map(card).join('\n')}`,
      rest: undecided.length === 0 ? rest : `${inconclusiveLine}\n${rest}`,
    };
  }
  return undecided.length === 0
    ? { first: rest, rest: '' }
    : { first: `<h2>Inconclusive checks</h2>${undecided.map(card).join('\n')}`, rest };
}

function skipList(skipped: Judgement['skipped'], isOpen: boolean): string {
  const items = groupSkips(skipped).map(
    ({ names, why }) => `<li><b>${escaped(names)}</b><br><span class="soft">${escaped(why)}</span></li>`,
  );
  const count = skipped.length === 1 ? '1 check' : `${skipped.length} checks`;
  return `<details class="line skipped"${isOpen ? ' open' : ''}><summary><b>–</b> ${count} skipped</summary><ul class="skips">${items.join('')}</ul></details>`;
}

function compactCard(result: PropertyResult): string {
  const { name, verdict, evidence } = result;
  const summaries = [
    ...evidence.map(({ summary }) => summary),
    ...(result.verdict === 'pass' ? [`Examined ${describeExamined(result.examined)}.`] : []),
  ]
    .map((text) => `<p class="small">${escaped(text)}</p>`)
    .join('\n');
  return section(verdict, name, words[verdict], describeProperty(name), summaries);
}

function line(kind: string, summary: string, cards: readonly string[]): string {
  return `<details class="line ${kind}"><summary>${summary}</summary><div class="tiles">${cards.join('\n')}</div></details>`;
}

function section(kind: string, name: string, word: string, invariant: string, content = ''): string {
  return [
    `<section class="property ${kind}" id="${escaped(name)}"><div class="row"><b class="name">${escaped(name)}</b>`,
    `<b class="word">${word}</b><span class="invariant soft">${escaped(invariant)}</span></div>${content}</section>`,
  ].join('');
}

/**
 * Renders one piece of evidence: its summary, its details, and pointers to the timeline and the node logs.
 * @param isOpen whether the details are expanded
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
      ? `<small>or read the node logs from ${seconds(first.time)} to ${seconds(last.time)}: ${escaped(listed(logs))}</small>`
      : '';
  return `<p class="row"><button data-lines="${escaped(JSON.stringify(lines))}">Show on the timeline</button>${output}</p>`;
}

function nodesOf(event: HistoryEvent): readonly NodeId[] {
  if (event.process === 'nemesis') return event.value.nodes;
  return 'node' in event ? [event.node] : [];
}

/**
 * Renders the checked properties in `report.html`. Each failed or inconclusive property gets a card with its
 * evidence. A passed one gets a sentence.
 */
import { isFailure } from '../../check/check-result.ts';
import type { Evidence } from '../../check/evidence.ts';
import { describeExamined } from '../../support/check-outcome.ts';
import { joined, markup, nothing, stacked, type Markup } from '../../support/escape.ts';
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { PropertyResult } from '../../check/property.ts';
import { describeProperty, type Judgement } from '../../check/verdict.ts';
import { listed, seconds } from '../../check/format.ts';
import { heldGroups, type HeldGroup } from './held.ts';
import { groupSkips } from './skips.ts';

/** The CSS class and the label of a property that has not passed. */
function markOf(result: PropertyResult): readonly [style: 'fail' | 'undecided', label: string] {
  return isFailure(result) ? ['fail', '✗ failed'] : ['undecided', '? inconclusive'];
}

/**
 * Returns two HTML fragments: `first` has the results that kept the run from passing, and `rest` has the others.
 */
export function propertyCards({ facts, properties, skipped }: Judgement, hasLogs: boolean) {
  const passed = properties.filter(({ outcome }) => outcome === 'passed');
  const failed = properties.filter(isFailure);
  const undecided = properties.filter((result) => result.outcome === 'inconclusive' && !isFailure(result));
  /**
   * Renders one property. Only its first piece of evidence is expanded, because the others are usually
   * similar.
   */
  const card = (result: PropertyResult, at: number): Markup => {
    const { name, evidence } = result;
    const [style, label] = markOf(result);
    const [first = '', ...others] = evidence.map((item, place) =>
      evidenceBlock(item, facts, at === 0 && place === 0, hasLogs),
    );
    const more =
      others.length === 0
        ? ''
        : markup`<details><summary>${others.length} more</summary>${stacked(others)}</details>`;
    return section(style, name, label, describeProperty(name), markup`${first}\n${more}`);
  };
  const held = markup`<div class="held">${heldGroups(passed).map((group) => heldGroup(group, passed))}</div>`;
  const heldSection =
    failed.length > 0
      ? markup`<details class="line pass"><summary><b>✓</b> Checks that passed: ${passed.length}</summary>${held}</details>`
      : markup`<h2 id="held">What held</h2>${held}`;
  const rest = stacked([
    ...(passed.length === 0 ? [] : [heldSection]),
    ...(skipped.length === 0 ? [] : [skipList(skipped, failed.length === 0)]),
  ]);
  if (failed.length > 0) {
    const why = facts.phases.has('recover') ? '' : ' because the run ended before the cluster was healed';
    const names = undecided.map(({ name }) => name).join(', ');
    // If any property failed, the inconclusive properties are collapsed, because they are usually a side
    // effect of the failure.
    const inconclusiveLine = line(
      'undecided',
      markup`<b>?</b> Inconclusive${why}: ${names}`,
      undecided.map(compactCard),
    );
    return {
      first: markup`<h2>Failed checks</h2>${stacked(failed.map(card))}`,
      rest: undecided.length === 0 ? rest : stacked([inconclusiveLine, rest]),
    };
  }
  return undecided.length === 0
    ? { first: nothing, rest }
    : { first: markup`<h2>Inconclusive checks</h2>${stacked(undecided.map(card))}`, rest };
}

/** Beside a failure, the list is folded and has no remedies, because the failure comes first. */
function skipList(skipped: Judgement['skipped'], isOpen: boolean): Markup {
  const items = groupSkips(isOpen ? skipped : skipped.map((skip) => ({ ...skip, remedy: '' }))).map(
    ({ names, why }) => markup`<li><b>${names}</b><br><span class="soft">${why}</span></li>`,
  );
  const count = skipped.length === 1 ? '1 check' : `${skipped.length} checks`;
  return markup`<details id="skipped" class="line skipped"${isOpen ? ' open' : ''}><summary><b>–</b> ${count} skipped</summary><ul class="skips">${items}</ul></details>`;
}

/** Each sentence unfolds to the definition of its property, and all that was examined. */
function heldGroup({ title, checks }: HeldGroup, passed: readonly PropertyResult[]): Markup {
  const items = checks.map(({ name, sentence }) => {
    const more = passed.filter((result) => result.name === name).map(summariesOf);
    return markup`<details id="${name}"><summary><span>${sentence}</span> <code>${name}</code></summary><p class="small">${describeProperty(name)}</p>${more}</details>`;
  });
  return markup`<section><h3>${title}</h3>${stacked(items)}</section>`;
}

function summariesOf(result: PropertyResult): Markup {
  return stacked(
    [
      ...result.evidence.map(({ summary }) => summary),
      ...(result.outcome === 'passed' ? [`Examined ${describeExamined(result.examined)}.`] : []),
    ].map((text) => markup`<p class="small">${text}</p>`),
  );
}

function compactCard(result: PropertyResult): Markup {
  const { name } = result;
  const [style, label] = markOf(result);
  return section(style, name, label, describeProperty(name), summariesOf(result));
}

function line(kind: string, summary: Markup, cards: readonly Markup[]): Markup {
  return markup`<details class="line ${kind}"><summary>${summary}</summary><div class="tiles">${stacked(cards)}</div></details>`;
}

function section(kind: string, name: string, word: string, invariant: string, content: Markup): Markup {
  return joined([
    markup`<section class="property ${kind}" id="${name}"><div class="row"><b class="name">${name}</b>`,
    markup`<b class="word">${word}</b><span class="invariant soft">${invariant}</span></div>${content}</section>`,
  ]);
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
): Markup {
  const text = details.length === 0 ? nothing : markup`<pre tabindex="0">${details.join('\n')}</pre>`;
  const more = stacked([text, whereToLook(events, facts, hasLogs)]);
  const folded =
    more.text.trim() === '' ? '' : markup`<details class="small"><summary>details</summary>${more}</details>`;
  return markup`<div class="evidence">\n<p>${summary}</p>\n${isOpen ? more : folded}\n</div>`;
}

function whereToLook(lines: readonly number[], { history }: Facts, hasLogs: boolean): Markup {
  const events = lines.flatMap((line) => history[line] ?? []);
  const [first, last] = [events[0], events.at(-1)];
  if (first === undefined || last === undefined) return nothing;
  const logs = [...new Set(events.flatMap(nodesOf))].toSorted().map((node) => `nodes/${node}.log`);
  const output =
    hasLogs && logs.length > 0
      ? markup`<small>or read the node logs from ${seconds(first.time)} to ${seconds(last.time)}: ${listed(logs)}</small>`
      : '';
  return markup`<p class="row"><button data-lines="${JSON.stringify(lines)}">Show on the timeline</button>${output}</p>`;
}

function nodesOf(event: HistoryEvent): readonly NodeId[] {
  if (event.process === 'nemesis') return event.value.nodes;
  return 'node' in event ? [event.node] : [];
}

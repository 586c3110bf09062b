/** The tables below the timeline in `report.html`. */
import { seconds } from '../../check/format.ts';
import { meaningOfRequirement } from '../../check/properties/coverage-requirements.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { markup, nothing, type Content, type Markup } from '../../support/escape.ts';
import type { Results } from './results.ts';
import { countScenarios, outcomeWords } from './scenario-table.ts';
import type { TimelineData } from './timeline-data.ts';

export function latencyTable({ latencyMs }: Results): Markup {
  const rows = Object.entries(latencyMs).map(([f, { count, p50, p90, p99, max }]) => [
    cell(f),
    number(count),
    ...[p50, p90, p99, max].map((ms) => number(ms.toFixed(1))),
  ]);
  const head = ['count', 'median ms', 'p90', 'p99', 'max'].map(numberHead);
  return markup`<section><h2>Latency of successful operations</h2>${table(markup`<th>operation</th>${head}`, rows)}</section>`;
}

export function coverageTable({ coverage }: Results): Markup {
  if (coverage.length === 0) return nothing;
  const rows = coverage.map(({ name, needed, seen, notJudged }) => [
    cell(markup`<code>${name}</code> <small>${meaningOfRequirement(name) ?? ''}</small>`),
    number(needed),
    notJudged === undefined ? number(seen, seen < needed) : number('skipped'),
  ]);
  const head = markup`<th>event</th>${numberHead('required')}${numberHead('seen')}`;
  return markup`<section><h2>Coverage required for a pass</h2>${table(head, rows)}</section>`;
}

/** @param bars the scenarios on the page's timeline, if it has one */
export function scenarioTable({ scenarios }: Results, bars: TimelineData['scenarios'] = []): Markup {
  if (scenarios === undefined) return nothing;
  const nameOf = (name: string): Markup => {
    const bar = bars.find((each) => each.name === name);
    return bar === undefined
      ? markup`<code>${name}</code>`
      : markup`<button data-scenario="${name}" title="Show on the timeline">${name}</button> ${bar.title === name ? '' : bar.title}`;
  };
  const rows = scenarios.map(({ name, isCore, outcome, at, reason = '' }) => [
    cell(nameOf(name)),
    cell(isCore ? 'yes' : 'no'),
    cell(outcomeWords[outcome]),
    cell(at === undefined ? reason : `${at}: ${reason}`),
  ]);
  const head = markup`<th>scenario</th><th>core</th><th>state</th><th>reason</th>`;
  return markup`<details><summary>Scenarios: ${countScenarios(scenarios)}</summary><div class="scroll" tabindex="0">${table(head, rows)}</div></details>`;
}

export function faultTable({ faults }: TimelineData): Markup {
  if (faults.length === 0) return nothing;
  const rows = faults.map(({ step, label, times: [, activeUs, endsUs] }) => [
    cell(markup`<code>${step}</code>`),
    cell(label),
    ...[activeUs, endsUs].map((us) => number(seconds(us * 1_000))),
    cell(markup`<button data-step="${step}">Show</button>`),
  ]);
  const head = markup`<th>id</th><th>fault</th>${numberHead('active from')}${numberHead('to')}<th>timeline</th>`;
  const count = faults.length === 1 ? '1 fault' : `${faults.length} faults`;
  return markup`<details><summary>${count}, with target nodes</summary><div class="scroll" tabindex="0">${table(head, rows)}</div></details>`;
}

export function planDetails(plan: Plan): Markup {
  return markup`<details><summary>The plan</summary><pre tabindex="0">${JSON.stringify(plan, null, 2)}</pre></details>`;
}

const cell = (content: Content): Markup => markup`<td>${content}</td>`;
const number = (content: Content, isInsufficient = false): Markup =>
  markup`<td class="number${isInsufficient ? ' insufficient' : ''}">${content}</td>`;
const numberHead = (name: string): Markup => markup`<th class="number">${name}</th>`;

function table(head: Markup, rows: readonly (readonly Markup[])[]): Markup {
  return markup`<table><tr>${head}</tr>${rows.map((cells) => markup`<tr>${cells}</tr>`)}</table>`;
}

/** The tables below the timeline in `report.html`. */
import type { Plan } from '../../formats/plan/plan.ts';
import { meaningOfRequirement } from '../../check/properties/coverage-requirements.ts';
import { seconds } from '../../check/format.ts';
import { escaped } from '../../support/escape.ts';
import type { Results } from './results.ts';
import type { TimelineData } from './timeline-data.ts';

export function latencyTable({ latencyMs }: Results): string {
  const rows = Object.entries(latencyMs).map(([f, { count, p50, p90, p99, max }]) => [
    cell(f),
    number(count),
    ...[p50, p90, p99, max].map((ms) => number(ms.toFixed(1))),
  ]);
  const head = ['count', 'median ms', 'p90', 'p99', 'max'].map(numberHead).join('');
  return `<section><h2>Latency of successful operations</h2>${table(`<th>operation</th>${head}`, rows)}</section>`;
}

export function coverageTable({ coverage }: Results): string {
  if (coverage.length === 0) return '';
  const rows = coverage.map(({ name, needed, seen, notJudged }) => [
    cell(`<code>${escaped(name)}</code> <small>${escaped(meaningOfRequirement(name) ?? '')}</small>`),
    number(needed),
    notJudged === undefined ? number(seen, seen < needed) : number('skipped'),
  ]);
  const head = `<th>event</th>${numberHead('required')}${numberHead('seen')}`;
  return `<section><h2>Coverage required for a pass</h2>${table(head, rows)}</section>`;
}

export function faultTable({ faults }: TimelineData): string {
  if (faults.length === 0) return '';
  const rows = faults.map(({ step, label, times: [, activeUs, endsUs] }) => [
    cell(`<code>${escaped(step)}</code>`),
    cell(escaped(label)),
    ...[activeUs, endsUs].map((us) => number(seconds(us * 1_000))),
    cell(`<button data-step="${escaped(step)}">Show</button>`),
  ]);
  const head = `<th>step</th><th>fault</th>${numberHead('active from')}${numberHead('to')}<th>timeline</th>`;
  const count = faults.length === 1 ? '1 fault' : `${faults.length} faults`;
  return `<details><summary>${count}, with target nodes</summary><div class="scroll" tabindex="0">${table(head, rows)}</div></details>`;
}

export function planDetails(plan: Plan): string {
  return `<details><summary>The plan</summary><pre tabindex="0">${escaped(JSON.stringify(plan, null, 2))}</pre></details>`;
}

const cell = (html: string): string => `<td>${html}</td>`;
const number = (html: string | number, isInsufficient = false): string =>
  `<td class="number${isInsufficient ? ' insufficient' : ''}">${html}</td>`;
const numberHead = (name: string): string => `<th class="number">${name}</th>`;

function table(head: string, rows: readonly (readonly string[])[]): string {
  return `<table><tr>${head}</tr>${rows.map((cells) => `<tr>${cells.join('')}</tr>`).join('')}</table>`;
}

/** The numbers below the timeline. */
import type { Plan } from '../../formats/plan/plan.ts';
import { meaningOfNeed } from '../../check/needs.ts';
import { seconds } from '../../check/words.ts';
import { escaped } from '../../support/escape.ts';
import type { Results } from './results.ts';
import type { TimelineData } from './timeline-data.ts';

export function latencyTable({ latencyMs }: Results): string {
  const rows = Object.entries(latencyMs).map(([f, { count, p50, p90, p99, max }]) => [
    cell(f),
    number(count),
    ...[p50, p90, p99, max].map((ms) => number(ms.toFixed(1))),
  ]);
  const head = ['answers', 'median ms', '90 %', '99 %', 'most'].map(numberHead).join('');
  return `<section><h2>Latency of what was answered</h2>${table(`<th>operation</th>${head}`, rows)}</section>`;
}

export function coverageTable({ coverage }: Results): string {
  if (coverage.length === 0) return '';
  const rows = coverage.map(({ name, needed, seen, notJudged }) => [
    cell(`<code>${escaped(name)}</code> <small>${escaped(meaningOfNeed(name) ?? '')}</small>`),
    number(needed),
    notJudged === undefined ? number(seen, seen < needed) : number('skipped'),
  ]);
  const head = `<th>what</th>${numberHead('needed')}${numberHead('seen')}`;
  return `<section><h2>What had to be seen</h2>${table(head, rows)}</section>`;
}

export function faultTable({ faults }: TimelineData): string {
  if (faults.length === 0) return '';
  const rows = faults.map(({ step, label, times: [, inForceUs, endsUs] }) => [
    cell(`<code>${escaped(step)}</code>`),
    cell(escaped(label)),
    ...[inForceUs, endsUs].map((us) => number(seconds(us * 1_000))),
    cell(`<button data-step="${escaped(step)}">Show</button>`),
  ]);
  const head = `<th>step</th><th>fault</th>${numberHead('in force from')}${numberHead('to')}<th>timeline</th>`;
  const count = faults.length === 1 ? '1 fault' : `${faults.length} faults`;
  return `<details><summary>${count}, with the nodes that were struck</summary><div class="scroll" tabindex="0">${table(head, rows)}</div></details>`;
}

export function planDetails(plan: Plan): string {
  return `<details><summary>The plan</summary><pre tabindex="0">${escaped(JSON.stringify(plan, null, 2))}</pre></details>`;
}

const cell = (html: string): string => `<td>${html}</td>`;
const number = (html: string | number, isLacking = false): string =>
  `<td class="number${isLacking ? ' lacking' : ''}">${html}</td>`;
const numberHead = (name: string): string => `<th class="number">${name}</th>`;

function table(head: string, rows: readonly (readonly string[])[]): string {
  return `<table><tr>${head}</tr>${rows.map((cells) => `<tr>${cells.join('')}</tr>`).join('')}</table>`;
}

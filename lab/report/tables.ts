/** The numbers below the timeline. */
import type { Plan } from '../plan/plan.ts';
import { meaningOfNeed } from '../verdict/needs.ts';
import { seconds } from '../verdict/words.ts';
import { escaped } from '../escape.ts';
import type { Results } from './results.ts';
import type { TimelineData } from './timeline-data.ts';

export function latencyTable({ latencyMs }: Results): string {
  const rows = Object.entries(latencyMs).map(([f, { count, p50, p90, p99, max }]) => [
    f,
    String(count),
    ...[p50, p90, p99, max].map((ms) => ms.toFixed(1)),
  ]);
  return section(
    'Latency of what was answered',
    table(['operation', 'answers', 'median ms', '90 %', '99 %', 'most'], rows),
  );
}

export function coverageTable({ coverage }: Results): string {
  if (coverage.length === 0) return '';
  const rows = coverage
    .map(({ name, needed, seen, notJudged }) => {
      const lacking = seen < needed && notJudged === undefined ? ' lacking' : '';
      const cell = notJudged === undefined ? String(seen) : `not judged: ${escaped(notJudged)}`;
      return `<tr><td><code>${escaped(name)}</code> <small>${escaped(meaningOfNeed(name) ?? '')}</small></td><td class="number">${needed}</td><td class="number${lacking}">${cell}</td></tr>`;
    })
    .join('');
  return section(
    'What had to be seen',
    `<table><tr><th>what</th><th class="number">needed</th><th class="number">seen</th></tr>${rows}</table>`,
  );
}

export function faultTable({ faults }: TimelineData): string {
  if (faults.length === 0) return '';
  const rows = faults
    .map(({ step, label, times: [, inForce, ends] }) => {
      const text = (us: number): string => seconds(us * 1_000);
      return `<tr><td class="mono">${escaped(step)}</td><td>${escaped(label)}</td><td class="number">${text(inForce)}</td><td class="number">${text(ends)}</td><td><button data-step="${escaped(step)}">Show</button></td></tr>`;
    })
    .join('');
  return `<details><summary>${faults.length} faults, with the nodes that they struck</summary><div class="scroll" tabindex="0"><table><tr><th>step</th><th>fault</th><th class="number">in force from</th><th class="number">to</th><th>timeline</th></tr>${rows}</table></div></details>`;
}

export function planDetails(plan: Plan): string {
  return `<details><summary>The plan</summary><pre tabindex="0">${escaped(JSON.stringify(plan, null, 2))}</pre></details>`;
}

function section(title: string, content: string): string {
  return `<section><h2>${title}</h2>${content}</section>`;
}

/** The first column names the row, the others are numbers. */
function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const cell = (tag: 'th' | 'td') => (text: string, at: number) =>
    `<${tag}${at === 0 ? '' : ' class="number"'}>${escaped(text)}</${tag}>`;
  const body = rows.map((row) => `<tr>${row.map(cell('td')).join('')}</tr>`).join('');
  return `<table><tr>${head.map(cell('th')).join('')}</tr>${body}</table>`;
}

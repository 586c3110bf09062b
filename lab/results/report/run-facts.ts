/** Renders the figures and the set-up of a run for `report.html`. */
import { survivedCounts } from '../../check/survived.ts';
import type { Judgement } from '../../check/verdict.ts';
import { markup, type Markup } from '../../support/escape.ts';
import type { Results } from './results.ts';
import { describeDuration, type RunInfo } from './run-info.ts';
import { describeProxy } from './skips.ts';

const places = { docker: 'containers', sim: 'the simulator', process: 'processes' } as const;

/** Shows how much a pass means. */
export function passFigures(
  { properties, skipped }: Judgement,
  { operations, scenarios = [], survived }: Results,
): Markup {
  const figure = (count: number | string, label: Markup | string): Markup =>
    markup`<li><b>${count.toLocaleString('en-US')}</b> <span>${label}</span></li>`;
  const run = scenarios.filter(({ outcome }) => outcome !== 'skipped');
  const reached = run.filter(({ outcome }) => outcome === 'reached');
  return markup`<ul class="figures row">${[
    figure(properties.length, markup`<a href="#held">checks passed</a>`),
    ...(skipped.length === 0 ? [] : [figure(skipped.length, markup`<a href="#skipped">skipped</a>`)]),
    figure(operations.ok, 'successful operations'),
    ...(run.length === 0 ? [] : [figure(`${reached.length} of ${scenarios.length}`, 'scenarios reached')]),
    ...(run.length === scenarios.length ? [] : [figure(scenarios.length - run.length, 'left out')]),
    ...survivedCounts(survived).map(([count, noun]) => figure(count ?? '?', noun)),
  ]}</ul>`;
}

export function runFacts(results: Results, info: RunInfo): Markup {
  const { operations, okPerSecond, proxy, seed, node, nodes, cluster } = results;
  const facts: [string, string][] = [
    ['run', info.runId],
    ['node', node],
    ['cluster', `${nodes} nodes in ${places[cluster]}`],
    ...(proxy === null ? [] : [['proxy', describeProxy(proxy)] satisfies [string, string]]),
    ['seed', String(seed)],
    ['operations', `${operations.ok} ok, ${operations.fail} refused, ${operations.info} unknown`],
    ['throughput', `${okPerSecond} ok/s in the fault phase`],
    ['duration', describeDuration(results)],
  ];
  return markup`<section><h2>The run</h2><dl>${facts.map(([name, value]) => markup`<dt>${name}</dt><dd>${value}</dd>`)}</dl></section>`;
}

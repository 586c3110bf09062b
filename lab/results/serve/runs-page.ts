/** The page that lists all stored runs, with a filter and a form to compare two runs. */
import { basename, resolve } from 'node:path';
import { labCommand } from '../../support/lab-command.ts';
import { joined, markup, type Markup } from '../../support/escape.ts';
import { stateBadge, finding, skipsHtml, stateName, stateNames } from './outcome.ts';
import { servedPage } from './served-page.ts';
import type { StoredRun } from './stored-runs.ts';

/** The maximum number of rows. Older runs can be found with the filter. */
const shownMax = 500;
const states = [
  'pass',
  'fail',
  'undecided',
  'unfinished',
  'error',
  'running',
  'broken-off',
  'damaged',
] as const;

export interface Filter {
  /** Space-separated words, all of which must occur in a run's row. */
  readonly text: string;
  readonly state: string;
}

export function runsPage(store: string, runs: readonly StoredRun[], filter: Filter): string {
  const found = runs.filter((run) => isFound(store, run, filter));
  const name = basename(resolve(store));
  return servedPage({
    title: `Runs in ${name}`,
    toolbar: 'All runs',
    body: [
      markup`<main>`,
      ...(runs.length === 0
        ? [markup`<p>There are no runs yet. To start one, run: <code>${labCommand} test</code></p>`]
        : [filterForm(filter, found.length, runs.length), ...table(store, found)]),
      markup`</main>`,
    ],
  });
}

function isFound(store: string, run: StoredRun, { text, state }: Filter): boolean {
  if (state !== '' && state !== stateName(run.state)) return false;
  const row = [run.id, ...facts(run), finding(store, run), ...failedIn(run)].join(' ').toLowerCase();
  return text
    .toLowerCase()
    .split(/\s+/)
    .every((word) => row.includes(word));
}

/** Returns the names of the properties or stages that failed. */
function failedIn({ state }: StoredRun): string[] {
  const stages = state.kind === 'verify' ? (state.record?.stages ?? []) : [];
  const properties = state.kind === 'judged' ? state.results.properties : [];
  return [
    ...stages.filter(({ outcome }) => outcome === 'failed'),
    ...properties.filter(({ verdict }) => verdict === 'fail'),
  ].map(({ name }) => name);
}

function filterForm({ text, state }: Filter, found: number, all: number): Markup {
  const option = (value: string, label = value) =>
    markup`<option value="${value}"${value === state ? ' selected' : ''}>${label}</option>`;
  return joined([
    markup`<form class="filter row" role="search">`,
    markup`<label>Search <input type="search" name="text" value="${text}" placeholder="node, seed, property …"></label>`,
    markup`<label>Outcome <select name="state">${option('', 'any')}${states.map((name) => option(name, stateNames[name]))}</select></label>`,
    markup`<button>Filter</button> <span class="soft">${found} of ${all}</span>`,
    markup`</form>`,
  ]);
}

function table(store: string, runs: readonly StoredRun[]): Markup[] {
  const hidden = runs.length - shownMax;
  return [
    markup`<form action="compare">`,
    markup`<table class="runs"><thead><tr><th>Compare</th><th>Outcome</th><th>Run</th><th>Node</th><th>Size</th><th>Seed</th><th>Throughput (ok/s)</th></tr></thead>`,
    ...runs.slice(0, shownMax).map((run) => row(store, run)),
    markup`</table>`,
    ...(hidden > 0
      ? [markup`<p class="soft">… and ${hidden} older runs. Use the filter to find them.</p>`]
      : []),
    markup`<p class="act"><button>Compare the two selected runs</button></p>`,
    markup`</form>`,
  ];
}

function row(store: string, run: StoredRun): Markup {
  const { id, state } = run;
  const isJudged = state.kind === 'judged';
  const remarks = joined([finding(store, run), skipsHtml(state)]);
  return joined([
    markup`<tbody class="run"><tr><td>${isJudged ? markup`<input type="checkbox" name="run" value="${id}" aria-label="compare ${id}">` : ''}</td>`,
    markup`<td>${stateBadge(state)}</td>`,
    markup`<td><a href="runs/${encodeURIComponent(id)}/">${id}</a></td>`,
    ...facts(run).map((fact) => markup`<td>${fact}</td>`),
    markup`</tr>`,
    remarks.text === '' ? '' : markup`<tr class="finding"><td></td><td colspan="6">${remarks}</td></tr>`,
    markup`</tbody>`,
  ]);
}

function facts({ state }: StoredRun): string[] {
  if (state.kind === 'verify' && state.record !== undefined) {
    const { node, stages } = state.record;
    return [node, stages.length === 1 ? '1 stage' : `${stages.length} stages`, '', ''];
  }
  if (state.kind !== 'judged') return ['', '', '', ''];
  const { node, nodes, cluster, seed, okPerSecond } = state.results;
  return [node, `${nodes} × ${cluster}`, String(seed), String(okPerSecond)];
}

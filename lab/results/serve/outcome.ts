/** Renders the outcome of a stored run as HTML, in the same colours as the terminal. */
import { isSubCheck } from '../../check/property.ts';
import { join } from 'node:path';
import { labCommand } from '../../support/lab-command.ts';
import { markup, nothing, type Markup } from '../../support/escape.ts';
import { badge } from '../report/html-page.ts';
import { skipLines } from '../report/skips.ts';
import { shellWord } from '../../support/shell-word.ts';
import type { RunState, StoredRun } from './stored-runs.ts';

/** Display names for run states. A state that is not listed is shown under its internal name. */
export const stateNames: Readonly<Record<string, string>> = { 'broken-off': 'aborted' };

export function stateName(state: RunState): string {
  if (state.kind === 'verify') return state.record?.verdict ?? 'damaged';
  return state.kind === 'judged' ? state.results.verdict : state.kind;
}

export function stateBadge(state: RunState): Markup {
  const name = stateName(state);
  return badge(name, stateNames[name]);
}

/**
 * Returns a run's headline. If `results.json` is missing or
 * damaged, returns the command that regenerates it. Returns an empty string for a run in progress.
 */
export function finding(store: string, { id, state }: StoredRun): string {
  const judgeAgain = `${labCommand} check ${shellWord(join(store, id))}`;
  switch (state.kind) {
    case 'running':
      return '';
    case 'broken-off':
      return `The run was never checked. To check it, run: ${judgeAgain}`;
    case 'damaged':
      return `Its results.json is damaged (${state.problem}). To regenerate it, run: ${judgeAgain}`;
    case 'verify':
      return state.record?.headline ?? 'Its verify.json is damaged.';
    case 'judged':
      return state.results.headline;
  }
}

/** Renders a run's skipped checks, with their reasons and remedies in a collapsed section. */
export function skipsHtml(state: RunState): Markup {
  const skipped = state.kind === 'judged' ? state.results.skipped : [];
  if (skipped.length === 0) return nothing;
  const lines = skipLines(skipped).map((line) => markup`<p>${line}</p>`);
  const names = skipped.filter((check) => !isSubCheck(check)).map(({ name }) => name);
  const more = skipped.length - names.length;
  const summary = [...names, ...(more > 0 ? [`${more} of the sub-checks`] : [])].join(', ');
  return markup`<details class="soft"><summary>skipped: ${summary}</summary>${lines}</details>`;
}

/** Renders the banner with a run's outcome for its live web page. It is empty while the run is in progress. */
export function outcomeOf(store: string, run: StoredRun | undefined): Markup {
  if (run === undefined) return markup`The folder of this run was removed.`;
  if (run.state.kind === 'running') return nothing;
  const report = run.state.kind === 'judged' ? markup` <a href="report.html">Open the report</a>` : '';
  return markup`${stateBadge(run.state)} ${finding(store, run)}${report}${skipsHtml(run.state)}`;
}

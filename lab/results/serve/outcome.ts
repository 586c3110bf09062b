/** The outcome of a run, with the colours of the terminal; HTML. */
import { join } from 'node:path';
import { labCommand } from '../../support/lab-command.ts';
import { escaped } from '../../support/escape.ts';
import { headline } from '../report/headline.ts';
import { skipLines } from '../report/skips.ts';
import { shellWord } from '../../support/shell-word.ts';
import { skipsOf, type RunState, type StoredRun } from './stored-runs.ts';

/** Of the states that are called otherwise on a page. */
const words: Readonly<Record<string, string>> = { running: 'runs', 'broken-off': 'broken off' };

export function badge(state: RunState): string {
  const name = state.kind === 'judged' ? state.results.verdict : state.kind;
  return `<b class="badge ${name}">${words[name] ?? name}</b>`;
}

/** The first finding, or the next step, as plain text; empty for a run that goes on. */
export function finding(store: string, { id, state }: StoredRun): string {
  const judgeAgain = `${labCommand} check ${shellWord(join(store, id))}`;
  switch (state.kind) {
    case 'running':
      return '';
    case 'broken-off':
      return `Nobody judged it. This does: ${judgeAgain}`;
    case 'damaged':
      return `Its results.json is damaged (${state.problem}). This writes it again: ${judgeAgain}`;
    case 'judged': {
      const { properties } = state.results;
      const worst =
        properties.find((one) => one.verdict === 'fail') ?? properties.find((one) => one.verdict !== 'pass');
      const [first] = worst?.evidence ?? [];
      return first === undefined ? headline(state.results).en : `${worst?.name ?? ''}: ${first.summary}`;
    }
  }
}

/** The skipped checks of a run. Their reasons and remedies unfold. */
export function skipsHtml(state: RunState): string {
  const skipped = state.kind === 'judged' ? skipsOf(state.results) : [];
  if (skipped.length === 0) return '';
  const lines = skipLines(skipped).map((line) => `<p>${escaped(line)}</p>`);
  const names = skipped.map(({ name }) => name).filter((name) => !name.includes('/'));
  const more = skipped.length - names.length;
  const summary = [...names, ...(more > 0 ? [`${more} of the sub-checks`] : [])].join(', ');
  return `<details class="soft"><summary>skipped: ${escaped(summary)}</summary>${lines.join('')}</details>`;
}

/** For the page of a run that may have ended while it was looked at. */
export function outcomeOf(store: string, run: StoredRun | undefined): string {
  if (run === undefined) return 'The folder of this run is gone.';
  if (run.state.kind === 'running') return '';
  const report = run.state.kind === 'judged' ? ' <a href="report.html">Open the report</a>' : '';
  return `${badge(run.state)} ${escaped(finding(store, run))}${report}${skipsHtml(run.state)}`;
}

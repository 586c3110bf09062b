/** Tests the report of `verify`, and that a result has the same headline wherever it is shown. */
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { concludeCheck, failedCheck } from '../../check/check-result.ts';
import { judge } from '../../check/verdict.ts';
import { markdownText } from '../../results/report/markdown.ts';
import { outcomeLines, passLines } from '../../results/report/outcome-screen.ts';
import { renderFailure } from '../../results/report/render-failure.ts';
import { smallRun, smallRunInfo } from '../../results/report/testdata/small-run.ts';
import { terminalText } from '../../results/report/testdata/terminal-text.ts';
import { verifyFoldersMax } from '../../results/run-store/stored-verify.ts';
import { runsPage } from '../../results/serve/runs-page.ts';
import { startServer } from '../../results/serve/server.ts';
import { runsOf } from '../../results/serve/stored-runs.ts';
import { storeRun } from '../../results/serve/testdata/small-store.ts';
import { markup } from '../../support/escape.ts';
import { replayCommand } from '../../support/lab-command.ts';
import { replaceFile } from '../../support/replace-file.ts';
import { reportRun } from '../check-run.ts';
import { screenOf } from '../findings.ts';
import { inconclusiveStage, type StageResult } from '../result.ts';
import type { VerifyOutcome } from '../run-stages.ts';
import { interrupted, type Stage } from '../stage.ts';
import { commandNode } from '../testdata/nodes.ts';
import { passScreen } from '../verdict-screen.ts';
import { verifyStages } from '../verify.ts';

let root: string;
let out: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'raft-lab-report-'));
  out = join(root, "ada's store");
});
afterEach(() => rm(root, { recursive: true }));

const node = './mine <1>';
const read = (...path: readonly string[]): Promise<string> => readFile(join(out, ...path), 'utf8');
const passed: StageResult = {
  checks: [concludeCheck('a', { runs: 1 })],
  summary: '',
  shows: 'It held.',
  evidence: undefined,
};

function verify(...runs: readonly Stage['run'][]): Promise<VerifyOutcome> {
  const groups = runs.map((run) => [{ name: 'earlier steps', run }]);
  return verifyStages({ node: commandNode(node), description: node }, groups, {
    out,
    signal: new AbortController().signal,
  });
}

/** Like the steps of the tutorial, these stages all write the same files. */
const passing = (evidence: string) => async (): Promise<StageResult> => {
  const report = join(out, 'conformance/rules.html');
  await replaceFile(report, '<a href="nodes/a.log">output</a>');
  await replaceFile(join(out, 'conformance/nodes/a.log'), evidence);
  return { ...passed, report };
};
const failing = (evidence: string) => async (): Promise<StageResult> => {
  const { report } = await passing(evidence)();
  await replaceFile(join(out, 'saved.json'), evidence);
  const screen = {
    headline: 'n1 <voted> twice.',
    report,
    replay: replayCommand(join(out, 'saved.json')),
    links: [],
  };
  const findings = [{ name: 'a', severity: 'data', consequence: '', screen } as const];
  return {
    ...passed,
    checks: [{ ...failedCheck('a', 'safety', ''), findings }],
  };
};

async function expectHeadline(terminal: string, folder: string, page: string): Promise<void> {
  const runs = await runsOf(out);
  const [headline = ''] = runs.map(({ state }) =>
    state.kind === 'verify' ? state.record?.headline : state.kind === 'judged' ? state.results.headline : '',
  );
  const escaped = markup`${headline}`.text;
  expect(headline).not.toBe('');
  expect(
    terminal
      .replaceAll(/\s+/g, ' ')
      .replace(/^ ?[A-Z]+ /, '')
      .slice(0, headline.length),
  ).toBe(headline);
  expect(await read(folder, page)).toContain(`>${escaped}</h1>`);
  expect((await read(folder, 'summary.md')).split('\n')[2]).toBe(markdownText(headline));
  expect(await read(folder, 'junit.xml')).toContain(`name="headline" value="${escaped}"`);
  expect(runsPage(out, runs, { text: '', state: '' })).toContain(`>${escaped}<`);
}

test.each<[string, Stage['run']]>([
  ['passed', passing('')],
  ['failed', failing('')],
  ['was inconclusive', () => Promise.resolve(inconclusiveStage('a', 'node', 'No leader.'))],
  ['was interrupted', () => Promise.reject(interrupted('early'))],
])('a verify that %s has one headline', async (_, run) => {
  const verdict = await verify(run);
  const terminal = verdict.screen
    ? renderFailure(verdict.screen)
    : outcomeLines(passScreen(verdict), passLines).join('\n');
  await expectHeadline(terminal, '', 'verify.html');
  for (const text of [terminal, await read('verify.html')])
    expect(text.includes('It held.')).toBe(verdict.exitCode === 0);
});

test.each(['pass', 'fail', 'undecided'])('a run with the verdict %s has one headline', async (verdict) => {
  const run = smallRun({ stale: verdict === 'fail' });
  const whole = judge(run);
  const properties = whole.properties.filter((each) => each.outcome === 'passed');
  const judgement = verdict === 'pass' ? ({ ...whole, properties, verdict, exitCode: 0 } as const) : whole;
  const info = { ...smallRunInfo, directory: await storeRun(out, 'run', run) };
  const stage = await reportRun(judgement, info, {});
  const screen = screenOf(stage);
  expect(stage.evidence.results.verdict).toBe(verdict);
  const terminal = screen === undefined ? terminalText(judgement, info) : renderFailure(screen);
  await expectHeadline(terminal, 'run', 'report.html');
  if (verdict === 'pass') expect(await read('run/summary.md')).toMatch(/^Not tested: .*power cuts/m);
});

/** Follows all links, and returns the texts of the files at their ends. */
async function evidenceAt(url: URL): Promise<string[]> {
  const text = url.protocol === 'file:' ? await readFile(url, 'utf8') : await (await fetch(url)).text();
  const links = [...text.matchAll(/<a href="([^"/][^"]*)"/g)].map(([, link = '']) => new URL(link, url));
  return links.length === 0 ? [text] : (await Promise.all(links.map(evidenceAt))).flat();
}

test('a report keeps its evidence after later stages and calls, in a moved store and in serve', async () => {
  await verify(passing('first'), failing('second'));
  const id = (await runsOf(out))[0]?.id ?? '';
  await verify(failing('later'));
  const [reproducer = ''] = new RegExp(`${id}/[^/]+/saved.json`).exec(await read(id, 'report.html')) ?? [];
  expect(await read(reproducer)).toBe('second');

  const store = join(root, 'moved');
  await rename(out, store);
  await using server = await startServer({ store, port: 0 });
  for (const base of [`file://${store}/`, `${server.url}runs/`])
    expect(await evidenceAt(new URL(`${id}/report.html`, base))).toEqual(['first', 'second', 'second']);
  for (const file of ['verify.html', 'findings.html'])
    expect(await evidenceAt(new URL(`file://${store}/${file}`))).toEqual(['later', 'later']);

  await symlink('..', join(store, id, 'up'));
  for (const path of ['up/saved.json', '..%2fsaved.json'])
    expect((await fetch(`${server.url}runs/${id}/${path}`)).status).toBe(404);
});

test("a user's file in the oldest report stays", async () => {
  const old = Array.from({ length: verifyFoldersMax }, (_, at) =>
    join(out, `20200101T0000${10 + at}-verify`),
  );
  for (const folder of old) {
    await mkdir(folder, { recursive: true });
    for (const name of ['verify.json', 'notes.md']) await writeFile(join(folder, name), '');
  }
  await verify(passing(''));
  expect(['verify.json', 'notes.md'].map((name) => existsSync(join(old[0] ?? '', name)))).toEqual([
    false,
    true,
  ]);
});

test('only the oldest reports are removed, and neither a run nor a renamed report', async () => {
  const old = Array.from({ length: verifyFoldersMax }, (_, at) => `20200101T0000${10 + at}-verify`);
  const [run, renamed] = ['20190101T000000-verify', '20190101T000000-verify-kept'];
  await storeRun(out, run, smallRun({ stale: false }));
  for (const name of [...old, renamed]) {
    await mkdir(join(out, name));
    await writeFile(join(out, name, 'verify.json'), '');
  }
  await verify(passing(''));
  expect([...old, run, renamed].filter((name) => !existsSync(join(out, name)))).toEqual([old[0]]);
});

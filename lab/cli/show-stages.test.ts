import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { concludeCheck, failedCheck } from '../check/check-result.ts';
import type { Severity } from '../check/rules/impacts.ts';
import { survivedIn } from '../check/survived.ts';
import { untestedIn } from '../check/untested.ts';
import { judge } from '../check/verdict.ts';
import type { NodeSpec } from '../cluster/node-spec.ts';
import { headline } from '../results/report/headline.ts';
import { smallRun } from '../results/report/testdata/small-run.ts';
import { rowsOf } from '../results/report/wrapped.ts';
import { skippedStage, type StageResult } from '../stages/result.ts';
import { untestedTopics } from '../stages/stage-lines.ts';
import { interrupted, type Stage } from '../stages/stage.ts';
import { commandNode } from '../stages/testdata/nodes.ts';
import { toolchains } from '../hosts/project/toolchains.ts';
import { expectGolden } from '../support/testing/golden.ts';
import { withVariables } from '../support/testing/with-variables.ts';
import { holdFailures } from './last-screen.ts';
import { printLine } from './log-line.ts';
import { showStages } from './show-stages.ts';

function failing(name: string, severity: Severity, evidence = `<evidence of ${name}>`): Stage {
  const screen = {
    headline: name,
    output: [evidence],
    steps: Array.from({ length: 40 }, () => ({ label: '', text: 'An event.' })),
    replay: `raft-lab replay ${name}.json`,
    links: [],
  };
  const findings = [{ name, severity, consequence: `<${name} is listed>`, screen }];
  const checks = [{ ...failedCheck(name, 'safety', ''), findings }];
  return {
    name,
    isVirtual: true,
    run() {
      process.stdout.write(`<${name} runs>`);
      return Promise.resolve({ checks, summary: '', evidence: undefined });
    },
  };
}

/** Returns what a command prints for a store, and its report. */
async function show(...groups: Stage[][]): Promise<{ text: string; html: string }> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-show-'));
  using write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  {
    using _ = holdFailures();
    await showStages(
      { node: { spec: { ...commandNode('./mine').spec, adapter: 'store.yaml' } } },
      groups,
      { out: folder.path, signal: new AbortController().signal },
      {
        title: 'Verifying',
        json: false,
        rerun: 'raft-lab verify',
        afterPass: [['search more', 'raft-lab verify --for 30m']],
      },
    );
    printLine('Done');
  }
  const text = write.mock.calls
    .join('')
    .replaceAll(folder.path, 'store')
    .replace(/Done\n$/, '');
  return { text, html: await readFile(join(folder.path, 'verify.html'), 'utf8') };
}

const rowsIn = (text: string): number => rowsOf(text.trimEnd(), 100).length;

test.each([
  ['harmless', 'a'],
  ['data', 'b'],
] as const)('if a later failure is %s, the output ends with one screen, of %s', async (severity, worst) => {
  const { text } = await show([failing('a', 'progress')], [failing('b', severity)]);
  const [before = '', screen = '', ...more] = text.split(/^FAIL /m);
  expect(rowsIn(screen)).toBeLessThanOrEqual(21);
  expect(screen).toContain(worst === 'a' ? 'b: b' : 'a: a');
  expect(before).toMatch(/<b runs>[^]*Done/);
  expect([screen.match(/(?<=evidence of )./g), more]).toEqual([[worst], []]);
  expect(screen.match(/raft-lab .*|\S+\.html/g)).toEqual([
    `raft-lab replay ${worst}.json`,
    'store/verify.html',
  ]);
});

function passing(name: string, more: Partial<StageResult> = {}): Stage[] {
  const skips = skippedStage('extra', 'feature', { reason: `${name} lacks it`, remedy: 'Add it.' }).checks;
  const checks = [concludeCheck(name, { runs: 1 }), ...skips];
  const result = { checks, summary: 'passed', shows: `What ${name} shows.`, evidence: undefined, ...more };
  return [{ name, run: () => Promise.resolve(result) }];
}

test.each([0, 12])("a store's pass with %i long notes takes at most 20 lines", async (length) => {
  const notes = Array.from({ length }, (_, at) => `Note ${at}${' is long'.repeat(30)}.`);
  const counts = {
    partitions: 1,
    crashes: 2,
    powerCuts: 0,
    elections: 3,
    membershipChanges: 0,
    snapshotInstalls: 4,
  };
  const survived = { counts, text: 'It survived.' };
  const topics = length === 0 ? ['power cuts'] : Array.from({ length }, (_, at) => `gap${at}-of-the-run`);
  const untested = { topics, additions: ['Add this:', '', 'members:', '  remove: DELETE'] };
  const { text, html } = await show(
    passing('api'),
    passing(
      'conformance',
      skippedStage('conformance', 'feature', { reason: 'no protocol', remedy: 'Name it.' }),
    ),
    passing('search', { survived }),
    passing('cluster', { survived, untested, notes }),
  );
  // The assumptions of the adapter take two more.
  expect(rowsIn(text)).toBeLessThanOrEqual(18);
  for (const each of topics) expect(text).toContain(each);
  for (const each of [...notes, ...untested.additions, survived.text]) expect(html).toContain(each);
  if (length === 0)
    expectGolden(
      text.replaceAll(/\d s /g, '0 s '),
      new URL('testdata/store-pass.golden.txt', import.meta.url),
    );
});

test('a pass of many stages shows all that was not tested', async () => {
  const { text } = await show(...Array.from({ length: 12 }, (_, at) => passing(`stage${at}`)));
  expect(text).toContain(untestedTopics({ stages: [] }));
});

test('a pass with local reads says what it covers and what it does not, each once', async () => {
  const judgement = judge(smallRun({ stale: false }));
  const facts = { ...judgement.facts, localReads: 'all' } as const;
  const counts = survivedIn(facts);
  const { text } = await show(
    passing('cluster', {
      localReads: 'all',
      shows: headline({ ...judgement, verdict: 'pass', facts }).en,
      survived: { counts, text: '' },
      untested: { topics: untestedIn({ ...judgement, facts }).map(({ en }) => en), additions: [] },
    }),
  );
  expectGolden(
    text.slice(text.indexOf('PASS')),
    new URL('testdata/local-reads-pass.golden.txt', import.meta.url),
  );
});

test('above a failure, the skips of a stage are listed, but not those of a single run', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-show-'));
  using write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  await showStages(
    { node: commandNode('./mine') },
    [passing('whole'), passing('single', { seed: 7 }), [failing('a', 'data')]],
    { out: folder.path, signal: new AbortController().signal },
    { title: '', json: false, rerun: '', afterPass: [], listsSkipsAtFailure: true },
  );
  expect(write.mock.calls.join().match(/\w+(?= lacks it)/g)).toEqual(['whole']);
});

test('an interrupt takes at most 10 lines, and names the longest outage', async () => {
  const stopped = (seconds: number): Stage => ({
    name: 'search',
    run({ onProgress, onClusterInterrupted }) {
      onProgress?.('waiting '.repeat(50));
      onClusterInterrupted?.(seconds === 0 ? undefined : { kind: 'write', seconds, isUnderFaults: true });
      return Promise.reject(interrupted('early'));
    },
  });
  const { text, html } = await show([9, 147, 0].map(stopped));
  // The notice of the signal takes two more.
  expect(rowsIn(text)).toBeLessThanOrEqual(8);
  for (const each of [text, html]) expect(each).toMatch(/2 clusters\D+147\ss/);
});

test.each([
  ['3.9', 'SyntaxError', 'at the end', true],
  ['3.9', 'SyntaxError', 'before a later stage', true],
  ['3.9', 'SyntaxError', 'as the failure so far', true],
  ['3.9', 'IndexError', 'at the end', false],
  [toolchains.python.required, 'SyntaxError', 'at the end', false],
])('in Python %s, a %s that is shown %s names the version: %s', async (version, error, when, isNamed) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-show-'));
  await writeFile(join(folder.path, 'python3'), `#!/bin/sh\necho Python ${version}.1\n`, { mode: 0o755 });
  using _ = withVariables({ PATH: `${folder.path}:${process.env.PATH}` });
  using write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  const program = {
    kind: 'project',
    folder: folder.path,
    manifest: { steps: true, command: 'python3 node.py' },
  };
  const screen = { headline: 'a', output: [error], links: [] };
  await showStages(
    { node: { spec: { program, cluster: 'auto', env: {} } as NodeSpec } },
    [[failing('a', 'progress', error)], ...(when === 'at the end' ? [] : [[failing('b', 'harmless')]])],
    { out: folder.path, signal: new AbortController().signal },
    {
      title: '',
      json: false,
      rerun: '',
      afterPass: [],
      ...(when.endsWith('so far') && { screenSoFar: () => screen }),
    },
  );
  const texts = [write.mock.calls.join(), await readFile(join(folder.path, 'summary.md'), 'utf8')];
  expect(texts.map((text) => text.includes(`Python ${version}`))).toEqual([isNamed, isNamed]);
});

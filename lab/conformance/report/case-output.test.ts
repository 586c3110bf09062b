import { mkdtempDisposable, readdir, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { NodeStartError } from '../../cluster/cluster.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import { renderFailure, screenLines } from '../../results/report/render-failure.ts';
import { screenOf } from '../../stages/findings.ts';
import { caseNamed } from '../reproducer/replay-case.ts';
import { NodeNotTestable } from '../fixture/node-not-testable.ts';
import {
  failedCase,
  inconclusiveCase,
  passedCase,
  withTranscript,
  type CaseFailure,
  type CaseResult,
} from '../fixture/case-result.ts';
import { examinedOf } from '../testdata/examined.ts';
import { saveOutput } from './case-output.ts';
import { caseScreen, notTestableScreen } from './case-screen.ts';
import { concludeCases } from '../stages/conformance-stage.ts';
import type { Testbed } from '../../stages/testbed/testbed.ts';
import { commandNode } from '../../stages/testdata/nodes.ts';

const output = `a debug print\nTraceback (most recent call last):\n  File "${'/deep'.repeat(40)}/node.py", line 7, in vote\n    x = r["id"]\nKeyError: '${'id '.repeat(200)}'\n`;
const message = { from: 'n2', to: 'n1', kind: 'call', topic: 'entries' } as const;
const transcript = Array.from({ length: 100 }, (_, atMs) =>
  atMs === 30
    ? ({ ...message, atMs, kind: 'event', says: 'a restart' } as const)
    : { ...message, atMs, says: `call ${atMs}` },
);
const testCase = caseNamed('one-vote');
const cited = { transcript, events: [] };
const failure = failedCase(testCase, {
  concern: 'safety',
  rule: testCase.rule,
  expected: '<expected>',
  seen: '<seen>',
  isTimingIndependent: true,
  stepsRun: 1,
});
const failed: CaseFailure = { ...withTranscript(failure, cited), output };
const examined = examinedOf({ peerMessages: 1 });
const noHost = { reason: 'the test starts no node', remedy: '' };
const testbed: Testbed = { node: commandNode('node'), real: noHost, virtual: noHost };

async function suiteScreen(folder: string, results: CaseResult[]): Promise<FailureScreen | undefined> {
  const context = { out: folder, signal: new AbortController().signal };
  const options = { folder, cases: results.map((result) => result.testCase) };
  const stage = await concludeCases(testbed, context, options, { results, simulated: new Set(), ms: 1 });
  expect(await readFile(join(folder, 'rules.json'), 'utf8')).not.toContain('a debug print');
  return screenOf(stage);
}

const screens: Record<string, (folder: string) => Promise<FailureScreen | undefined>> = {
  'a test case': (folder) => suiteScreen(folder, [failed]),
  'a replay': async (folder) =>
    caseScreen(failed, { outputPath: await saveOutput(folder, 'replay', failed) }),
  'a start': async (folder) => {
    const error = new NodeNotTestable(new NodeStartError('n1', 'exited', 'n1 exited', output), cited);
    return notTestableScreen(error, await saveOutput(folder, 'start', error));
  },
};

test.each(Object.entries(screens))(
  'a failure of %s keeps the output, and quotes its exception on one screen',
  async (_, screenIn) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-output-'));
    const screen = (await screenIn(folder.path)) ?? { headline: '', links: [] };
    expect(await readFile(screen.outputPath ?? '', 'utf8')).toBe(output);
    const text = renderFailure(screen, { columns: 80 });
    expect(text).toMatch(/KeyError.*\/node\.py:7.*a restart/s);
    expect(text.split('\n').length).toBeLessThanOrEqual(screenLines);
  },
);

test('the screen quotes the exception of an inconclusive test case', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-output-'));
  const open = (name: string): CaseResult => withTranscript(inconclusiveCase(caseNamed(name), '', ''), cited);
  const results = [
    { ...open('gap-refused'), output: 'a print' },
    { ...open(testCase.name), output },
  ];
  const screen = await suiteScreen(folder.path, results);
  expect(screen?.exception?.join()).toMatch(/KeyError.*node\.py:7/s);
  expect(screen?.outputPath).toBe(join(folder.path, 'nodes/one-vote.log'));
});

test('the output of a failure is removed once its test case passes', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-output-'));
  await suiteScreen(folder.path, [failed]);
  await suiteScreen(folder.path, [passedCase(testCase, examined)]);
  expect(await readdir(join(folder.path, 'nodes'))).toEqual([]);
});

/** Each kind of failure of a starter gets a page with its recording, and no other output has the recording. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { nodesElectLeader, nodesStart } from '../../../conformance/api/checks/start.ts';
import { findNode } from '../../../prepare/find-node.ts';
import { viewIn } from '../../../results/report/testdata/views.ts';
import { apiStage } from '../../../conformance/api/api-stage.ts';
import { buildVirtualTestbed } from '../../../prepare/build-testbed.ts';
import { verdictToJson } from '../../../stages/stage-json.ts';
import { verifyStages } from '../../../stages/verify.ts';
import { edited, writeSolution } from '../../tutorial/testing/solution.ts';
import { gradeScenarios } from './run-task.ts';
import { gradedCases } from '../testdata/graded-cases.ts';

const root = await mkdtemp(join(tmpdir(), 'raft-lab-views-'));
afterAll(() => rm(root, { recursive: true, force: true }));

async function starter(step: string, edit = (source: string) => source) {
  const folder = await mkdtemp(join(root, 'starter-'));
  const { file, source } = await writeSolution('typescript', folder, step);
  await writeFile(file, edit(source));
  const context = { out: join(folder, 'store'), signal: new AbortController().signal };
  return { context, testbed: await buildVirtualTestbed(await findNode({ folder }), context) };
}

const viewAt = async (...path: readonly string[]) => viewIn(await readFile(join(...path), 'utf8'));

test.each([
  ['an API check', 'return;'],
  ['an endless loop', 'for (;;) this.status();'],
])('%s in verify', async (_, code) => {
  const { testbed, context } = await starter('1.1', (source) =>
    edited(source, 'tick(): void {', `tick(): void { ${code}`),
  );
  const run = () =>
    apiStage(testbed, context, { checks: [nodesStart, nodesElectLeader], isCheckpoint: true });
  const verdict = await verifyStages(testbed, [[{ name: 'api', run }]], context);
  expect((await viewAt(verdict.screen?.report ?? '')).recording?.sources[0]?.text).toContain(code);
  expect(verdictToJson('', verdict)).not.toContain('"recording"');
});

test('a graded test case, whose key messages are tied to their events', async () => {
  const { testbed, context } = await starter('1.1');
  const request = { cases: ['one-vote'], steps: { 'one-vote': '1.2' }, features: ['rpc' as const] };
  const checks = await gradedCases(testbed, context, request);
  const [{ view = '', diagnosis } = {}] = checks;
  expect(diagnosis?.excerpt).toContainEqual(expect.stringMatching(/^> /));
  const { captions, recording } = await viewAt(context.out, view);
  const { event = -1 } = captions.find(({ mark }) => mark === 'violation') ?? {};
  expect(recording?.events[event]?.outputs).toMatchObject([{ peer: 'n3', message: { voteGranted: true } }]);
  expect(JSON.stringify(checks)).not.toContain('"recording"');
});

test('a graded counterexample', async () => {
  const { testbed, context } = await starter('3.4', (source) =>
    source.replaceAll('this.journal.flush();', ''),
  );
  const outcome = await gradeScenarios(testbed, context, {
    kind: 'counterexamples',
    tests: ['persistence/power-cut'],
  });
  const [{ view = '' } = {}] = 'checks' in outcome ? outcome.checks : [];
  expect((await viewAt(context.out, view)).recording?.mark).toBeDefined();
  expect(JSON.stringify(outcome)).not.toContain('"recording"');
});

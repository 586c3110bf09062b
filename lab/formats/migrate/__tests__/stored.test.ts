/** Checks that files written by earlier releases can still be read, and give the same verdicts. */
import { cp, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { adapterFor } from '../../../adapters/load-adapter.ts';
import { raftLab } from '../../../cli/testdata/command-line.ts';
import { readExpectedFailures } from '../../../prepare/read-expected-failures.ts';
import { readRubric } from '../../../teach/grade/rubric/read-rubric.ts';
import { generatePlan } from '../../plan/generate/generate-plan.ts';
import type { Plan } from '../../plan/plan.ts';
import { readStoredPlan } from '../../plan/read-plan-file.ts';
import { plannedFaults } from '../../plan/scenario/plan-scenarios.ts';
import { readPlan } from '../../plan/read-plan.ts';
import type { Results } from '../../../results/report/results.ts';
import { verifyRecord } from '../../../results/run-store/stored-verify.ts';
import { readProgress } from '../../../stages/progress.ts';
import { waivedIn } from '../../../teach/tutorial/waivers.ts';
import { recheckRun } from '../../../cli/testdata/recheck-run.ts';

const stored = join(import.meta.dirname, '../testdata');
const first = join(stored, '7d7b012');
const second = join(stored, 'd14cd4e');
const third = join(stored, '6d462f2c');
const withTriggers = join(stored, '6ee7f8c3');
const withRounds = join(stored, '7a3bd828');
const withScenarios = join(stored, '77fd8581');
const withSignatures = join(stored, '4b30e0a2');
const entriesOf = (...folders: string[]): [name: string, path: string][] =>
  folders.flatMap((folder) =>
    readdirSync(folder).map((name): [string, string] => [
      `${basename(resolve(folder, '..'))}/${name}`,
      join(folder, name),
    ]),
  );

let copy: string;
beforeEach(async () => (copy = await mkdtemp(join(tmpdir(), 'raft-lab-released-'))));
afterEach(() => rm(copy, { recursive: true, force: true }));

test.each(
  entriesOf(
    ...[first, second, third, withTriggers, withRounds, withScenarios, withSignatures].map((version) =>
      join(version, 'runs'),
    ),
  ),
)('the run %s', async (_, folder) => {
  await cp(folder, copy, { recursive: true });
  const then = JSON.parse(await readFile(join(folder, 'results.json'), 'utf8')) as Results;
  const now = await recheckRun(copy);
  const { verdict, exitCode, seed, cluster, nodes, operations } = then;
  expect(now).toMatchObject({ verdict, exitCode, seed, cluster, nodes, operations });
  expect(Object.keys(now)).toEqual(expect.arrayContaining(Object.keys(then)));
  const verdictsOf = ({ properties }: Results): Record<string, string> =>
    Object.fromEntries(properties.map((property) => [property.name, property.verdict]));
  expect(verdictsOf(now)).toMatchObject(verdictsOf(then));
  expect((await stat(join(copy, 'report.html'))).size).toBeGreaterThan(0);
});

test.each(entriesOf(...[first, second, withRounds, withScenarios].map((version) => join(version, 'plans'))))(
  'the plan %s',
  (_, file) => {
    const base = generatePlan({ seed: 1, nodes: 5, durationMs: 10_000, kinds: [], rate: 100 });
    expect(readPlan(readFileSync(file, 'utf8'), file, base).schedule).not.toEqual([]);
  },
);

/** Each history file is named after its model and its expected verdict: MODEL.VERDICT.edn. */
test.each(entriesOf(join(first, 'histories')))('the history %s', async (_, file) => {
  const [model = '', verdict = ''] = basename(file).split('.');
  const { stdout } = await raftLab(['check', file, '--model', model], copy);
  expect(stdout.split('\n')[0]).toBe(verdict);
});

test('a rubric may use the former names of contract sections', async () => {
  const { parts } = await readRubric(join(first, 'own-sections.yaml'));
  expect(parts.flatMap(({ items }) => items)).toMatchObject([
    { sections: ['outcomes'] },
    { sections: ['promises', 'the-cluster-as-a-whole'] },
    { name: 'all-else' },
  ]);
});

test('a rubric with deductions has a part with partial credit for each item, and says so', async () => {
  const notices: string[] = [];
  const rubric = await readRubric(join(withTriggers, 'rubric/rubric.yaml'), (notice) => notices.push(notice));
  expect(rubric).toMatchObject({
    caps: { data: 80, progress: 90, harmless: 100 },
    parts: [
      { name: 'election', line: { name: 'vote' }, points: 4 },
      { name: 'replication', line: { name: 'majority' }, points: 6 },
    ],
  });
  expect(notices).toEqual([expect.stringContaining('deductions')]);
});

test('a rubric may have `says` in place of `description`', async () => {
  const { parts } = await readRubric(join(stored, 'class-rubric.yaml'));
  expect(parts[0]).toMatchObject({
    says: expect.stringContaining('contract'),
    items: [{ says: 'Keeps registers.' }],
  });
});

test('a report that is written again keeps the recording of its run', async () => {
  await cp(join(withScenarios, 'runs/starter-with-recording'), copy, { recursive: true });
  const reportBytes = async (): Promise<number> => {
    await recheckRun(copy);
    return (await stat(join(copy, 'report.html'))).size;
  };
  const withRecording = await reportBytes();
  await rm(join(copy, 'recording.json.gz'));
  expect(withRecording).toBeGreaterThan((await reportBytes()) + 5_000);
});

test("a waiver in a starter's progress", async () => {
  const { outcomes } = await readProgress(join(withScenarios, 'waivers'), withScenarios);
  expect(waivedIn(outcomes.keys())).toEqual(['leader-without-majority-steps-down']);
});

test('the expected failure of an API check', async () => {
  const list = await readExpectedFailures(join(withScenarios, 'expected-api/one-leader.yaml'), false);
  expect(list?.entries).toMatchObject([{ api: 'one-leader' }, { rule: 'runs-on' }]);
});

test.each([
  ['in open_log', true],
  ['in close_log', false],
])('a signature that ends with "%s" accepts the crash of a stored search: %s', async (place, isAccepted) => {
  await cp(join(withSignatures, 'search/seed-2700017648'), copy, { recursive: true });
  const list = join(copy, 'crash.yaml');
  const text = await readFile(join(withSignatures, 'signatures/crash.yaml'), 'utf8');
  await writeFile(list, text.replace('in open_log', place));
  const { exitCode } = await raftLab(['check', copy, '--expected-failures', list], copy);
  // The episode ended at the crash, so its other checks may be inconclusive.
  expect(isAccepted ? [0, 3] : [1]).toContain(exitCode);
});

test.each(entriesOf(join(withSignatures, 'plans')))(
  'the plan %s, whose scenarios are only text',
  async (_, file) => {
    const then = JSON.parse(await readFile(file, 'utf8')) as Plan;
    const plan = await readStoredPlan(file);
    expect(plan.scenarios).toEqual(then.scenarios);
    expect(plannedFaults(plan).length).toBeGreaterThan(then.schedule.length);
  },
);

test('a YAML adapter that survives partial partitions', async () => {
  const adapter = await adapterFor(join(withSignatures, 'adapters/partial-partitions.yaml'));
  expect(adapter.survivesPartialPartitions).toBe(true);
});

test('the record of a call of verify', async () => {
  const folder = join(withScenarios, 'verify-reports/20270102T015941-verify');
  const record: unknown = JSON.parse(await readFile(join(folder, 'verify.json'), 'utf8'));
  expect(verifyRecord.parse(record)).toEqual(record);
});

test('a YAML adapter with members and actions', async () => {
  expect(await adapterFor(join(withRounds, 'adapters/members.yaml'))).toMatchObject({
    members: { list: expect.any(Function), remove: expect.any(Function) },
  });
});

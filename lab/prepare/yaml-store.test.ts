/** Follows a YAML adapter from the options to the program, the plan and the replay. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { folder, storeFile } from '../adapters/yaml/testdata/store-files.ts';
import { requireSize } from '../hosts/cluster-size.ts';
import { nodeArguments, type Program } from '../cluster/node-spec.ts';
import { generatePlan } from '../formats/plan/generate/generate-plan.ts';
import { plannedFaults } from '../formats/plan/scenario/plan-scenarios.ts';
import { contradictions } from '../formats/plan/read-plan.ts';
import { findNode } from '../prepare/find-node.ts';
import { nodeRecord, nodeRecordSchema } from '../results/run-store/node-record.ts';
import { readPlanFile } from '../formats/plan/read-plan-file.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { openRun } from '../stages/open-run.ts';
import type { StageContext } from '../stages/stage.ts';
import { basePlan, generatedRun } from '../stages/cluster/plan-run.ts';
import { recordedNode } from './recorded-node.ts';
import { signedRecord } from '../results/run-store/signed-record.ts';

const file = join(folder, 'compose.yaml');
writeFileSync(file, '');

test.each([
  ['command: ./kv {id}', {}, { argv: [join(folder, 'kv')], directory: folder }],
  ['command: ./kv {id}', { cmd: './fixed -v' }, { argv: [resolve('fixed'), '-v'] }],
  ['command: ./kv {id}', { image: 'base' }, { argv: ['/node/kv'], directory: folder, image: 'base' }],
  ['image: kv', {}, { kind: 'image', image: 'kv' }],
  ['compose: compose.yaml', {}, { kind: 'compose', file }],
  ['services: [a]\nsetupServices: [b]', { compose: file }, { file, services: ['a'], setup: ['b'] }],
])('%j selects the program, also for a replay (%#)', async (yaml, options, expected) => {
  const spec = await findNode({ adapter: storeFile(yaml), ...options });
  expect(spec.program).toMatchObject(expected);
  expect(nodeArguments(spec)).toEqual(
    expect.arrayContaining(Object.keys(options).map((name) => `--${name}`)),
  );
  const kind = 'argv' in expected && !('image' in expected) ? 'process' : 'docker';
  const record = nodeRecordSchema.parse(nodeRecord({ spec, program: spec.program as Program, kind }));
  expect((await recordedNode(folder, signedRecord(record, folder), {}, () => undefined)).program).toEqual(
    spec.program,
  );
});

test.each([
  ['', {}],
  ['command: kv', { mutant: 'votes-twice' }],
  ['', { compose: 'compose.yaml', cmd: 'kv' }],
])('%j with %j is a usage error', async (yaml, options) => {
  await expect(findNode({ adapter: storeFile(yaml), ...options })).rejects.toMatchObject({ code: 'usage' });
});

test.each([
  ['', 3, ['kill', 'power-cut']],
  ['nodes: 5\ndurability: unflushed', 5, ['kill']],
  ['port: [1, 2, 3, 4]\ndurability: none', 4, []],
])('the plan for %j has %d nodes and the crashes %j', async (yaml, size, crashes) => {
  const spec = await findNode({ adapter: storeFile('command: kv', yaml) });
  const plan = await basePlan(spec, { seed: 1, durationMs: 10_000, rate: 1 });
  expect(plan.nodes).toHaveLength(size);
  expect(
    ['kill', 'power-cut'].filter((kind) => plannedFaults(plan).some((fault) => fault.kind === kind)),
  ).toEqual(crashes);
});

test.each([
  ['', false, ['installed-snapshot']],
  ['members: { remove: PUT / }', true, ['installed-snapshot', 'joined', 'even-voters', 'leaving']],
  ['members: { remove: PUT / }\nnodes: 3', false, ['installed-snapshot', 'joined', 'even-voters', 'leaving']],
])('the default plan for %j has spares: %s, and the states %j', async (yaml, hasSpares, states) => {
  const spec = await findNode({ adapter: storeFile('command: kv', yaml) });
  const { plan } = await generatedRun(spec, { seed: 1, durationMs: 60_000, rate: 1 });

  expect(contradictions(plan)).toEqual([]);
  expect(plan.nodes.length > 3).toBe(hasSpares);
  expect(plan.scenarios?.map(({ name }) => name.split('/')[0])).toEqual(expect.arrayContaining(states));
  expect(plan.omittedScenarios?.some(({ name }) => name.startsWith('joined'))).toBe(yaml === '');
});

test('a run omits the unusual data that the adapter would encode, whatever its plan says', async () => {
  const spec = await findNode({ adapter: storeFile('command: kv') });
  const node = { spec, program: spec.program, kind: 'process', name: 'kv' } as BuiltNode;
  const plan = generatePlan({
    seed: 1,
    nodes: 3,
    durationMs: 1_000,
    kinds: [],
    rate: 1,
    data: ['empty-values', 'case-keys'],
  });
  const { directory } = await openRun(node, { out: folder } as StageContext, { plan });
  expect((await readPlanFile(join(directory, 'plan.json'), plan)).workload.data).toEqual(['case-keys']);
});

test('a cluster of a fixed size rejects another', async () => {
  const spec = await findNode({ adapter: storeFile('command: kv', 'nodes: 3') });
  await requireSize(spec, 3);
  await expect(requireSize(spec, 4)).rejects.toMatchObject({ code: 'usage' });
});

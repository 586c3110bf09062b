import { mkdtemp, mkdtempDisposable, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { NodeOptions } from '../cluster/node-spec.ts';
import { nodeRecord, type NodeRecord } from '../results/run-store/node-record.ts';
import { nodeOfRun, recordedNode, recordOfRun } from './recorded-node.ts';
import { commandNode } from '../stages/testdata/nodes.ts';

const record: NodeRecord = { ...nodeRecord(commandNode('./old')), speaks: 'etcd', env: { A: '1', B: '2' } };
const running = (program: string) => ({ kind: 'command', argv: [program] });

test.each<[NodeOptions, object]>([
  [{}, { program: running('./old'), adapter: 'etcd', env: { A: '1', B: '2' }, cluster: 'process' }],
  [{ cmd: './fixed' }, { program: running('./fixed'), adapter: 'etcd', env: { A: '1', B: '2' } }],
  [{ cmd: './fixed', env: { B: '3' } }, { env: { A: '1', B: '3' } }],
  [{ adapter: 'nats' }, { program: running('./old'), adapter: 'nats' }],
  [{ cmd: './other', adapter: 'none' }, { adapter: undefined }],
  [{ mutant: 'early-ack' }, { program: { mutant: 'early-ack' }, adapter: undefined }],
])('the options %j replace only what they name', async (options, expected) => {
  expect(await recordedNode('run', record, options)).toMatchObject(expected);
});

test('a project is built again, or started as it was if its manifest is gone', async () => {
  const project = await mkdtemp(join(tmpdir(), 'raft-lab-recorded-'));
  await writeFile(
    join(project, 'raft-lab.json'),
    JSON.stringify({ name: 'mine', command: './new', build: 'make' }),
  );
  expect((await recordedNode('run', { ...record, project }, {})).program).toMatchObject({
    kind: 'project',
    folder: project,
  });
  await rm(project, { recursive: true });
  expect((await recordedNode('run', { ...record, project }, {})).program).toMatchObject(running('./old'));
});

test('a simulated run of an earlier release is about the mutant in its results', async () => {
  const run = join(import.meta.dirname, '../../compat/testdata/d14cd4e/runs/sim-stale-read');
  expect(await recordOfRun(run)).toMatchObject({
    node: { mutant: 'early-ack' },
    simulated: { invariants: true },
  });
});

test('any other run without a record needs options that name its node', async () => {
  await using project = await mkdtempDisposable(join(tmpdir(), 'raft-lab-recorded-'));
  await writeFile(join(project.path, 'raft-lab.json'), JSON.stringify({ name: 'other', command: './other' }));
  const here = { folder: project.path };
  expect((await recordedNode('bug.json', undefined, here)).program.kind).toBe('project');
  await expect(nodeOfRun('run', undefined, here)).rejects.toMatchObject({ code: 'usage' });
  expect((await nodeOfRun('run', undefined, { cmd: './mine' })).program).toMatchObject(running('./mine'));
});

test('a secret has to be passed again', async () => {
  const secret = { ...record, withheld: ['API_TOKEN'] };
  await expect(recordedNode('run', secret, {})).rejects.toThrow('--env API_TOKEN=');
  expect((await recordedNode('run', secret, { env: { API_TOKEN: 'x' } })).env).toHaveProperty(
    'API_TOKEN',
    'x',
  );
});

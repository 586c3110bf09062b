import { mkdtemp, mkdtempDisposable, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { nodeSpec, type NodeOptions, type Program } from '../cluster/node-spec.ts';
import { nodeRecord, type NodeRecord } from '../results/run-store/node-record.ts';
import { nodeOfRun, recordedNode, recordOfRun } from './recorded-node.ts';
import { commandNode } from '../stages/testdata/nodes.ts';
import { signedRecord } from '../results/run-store/signed-record.ts';

const record: NodeRecord = { ...nodeRecord(commandNode('./old')), speaks: 'etcd', env: { A: '1', B: '2' } };
const run = import.meta.dirname;
const ignore: (line: string) => void = () => undefined;
const ownNode = (stored: NodeRecord, options: NodeOptions) =>
  recordedNode(run, signedRecord(stored, run), options, ignore);
const running = (program: string) => ({ kind: 'command', argv: [program] });

test.each<[NodeOptions, object]>([
  [{}, { program: running('./old'), adapter: 'etcd', env: { A: '1', B: '2' }, cluster: 'process' }],
  [{ cmd: './fixed' }, { program: running('./fixed'), adapter: 'etcd', env: { A: '1', B: '2' } }],
  [{ cmd: './fixed', env: { B: '3' } }, { env: { A: '1', B: '3' } }],
  [{ adapter: 'nats' }, { program: running('./old'), adapter: 'nats' }],
  [{ cmd: './other', adapter: 'none' }, { adapter: undefined }],
  [{ mutant: 'early-ack' }, { program: { mutant: 'early-ack' }, adapter: undefined }],
])('the options %j replace only what they name', async (options, expected) => {
  expect(await ownNode(record, options)).toMatchObject(expected);
});

test('a project is built again, or started as it was if its manifest is gone', async () => {
  const project = await mkdtemp(join(tmpdir(), 'raft-lab-recorded-'));
  await writeFile(
    join(project, 'raft-lab.json'),
    JSON.stringify({ name: 'mine', command: './new', build: 'make' }),
  );
  expect((await ownNode({ ...record, project }, {})).program).toMatchObject({
    kind: 'project',
    folder: project,
  });
  await rm(project, { recursive: true });
  expect((await ownNode({ ...record, project }, {})).program).toMatchObject(running('./old'));
});

test('a simulated run of an earlier release is about the mutant in its results', async () => {
  const old = join(import.meta.dirname, '../formats/migrate/testdata/d14cd4e/runs/sim-stale-read');
  expect(await recordOfRun(old)).toMatchObject({
    node: { mutant: 'early-ack' },
    simulated: { invariants: true },
  });
});

test('any other run without a record needs options that name its node', async () => {
  await using project = await mkdtempDisposable(join(tmpdir(), 'raft-lab-recorded-'));
  await writeFile(join(project.path, 'raft-lab.json'), JSON.stringify({ name: 'other', command: './other' }));
  const here = { folder: project.path };
  expect((await recordedNode('bug.json', undefined, here, ignore)).program.kind).toBe('project');
  await expect(nodeOfRun('run', undefined, {}, ignore)).rejects.toMatchObject({ code: 'usage' });
  expect((await nodeOfRun('run', undefined, { cmd: './mine' }, ignore)).program).toMatchObject(
    running('./mine'),
  );
});

test('a secret has to be passed again', async () => {
  const secret = { ...record, withheld: ['API_TOKEN'] };
  await expect(ownNode(secret, {})).rejects.toThrow("--env 'API_TOKEN=…'");
  await expect(ownNode(secret, { env: { API_TOKEN: '…' } })).rejects.toThrow('API_TOKEN');
  expect((await ownNode(secret, { env: { API_TOKEN: 'x' } })).env).toHaveProperty('API_TOKEN', 'x');
});

test('a secret in the command has to be passed again, with the whole command', async () => {
  const spec = nodeSpec({ cmd: './old --password made-up -v' });
  const secret = nodeRecord({ spec, program: spec.program as Program, kind: 'process' });
  await expect(ownNode(secret, {})).rejects.toThrow("--cmd './old --password … -v'");
  await expect(ownNode(secret, { cmd: './old --password … -v' })).rejects.toThrow('"…"');
});

describe('a record that is not signed for its folder', () => {
  const bare: NodeRecord = { ...record, speaks: undefined, env: {} };
  const reference: NodeRecord = { ...bare, node: { kind: 'reference' } };
  const foreign = (stored: NodeRecord, options: NodeOptions = {}, logLine = ignore) =>
    recordedNode(run, stored, options, logLine);

  test.each<[NodeRecord, string]>([
    [bare, '--cmd ./old'],
    [signedRecord(bare, join(run, 'other')), '--cmd ./old'],
    [{ ...signedRecord(bare, run), env: { A: '1' } }, '--env A=1'],
    [{ ...bare, project: '/their/project' }, '  /their/project'],
    [{ ...bare, node: { kind: 'image', image: 'theirs' } }, '--image theirs'],
    [
      { ...bare, node: { kind: 'compose', file: '/c.yaml' }, speaks: '/a.yaml' },
      '--compose /c.yaml --adapter',
    ],
    [{ ...bare, node: { kind: 'course', folder: '/raft' } }, '--course /raft'],
    [{ ...reference, env: { NODE_OPTIONS: '--import=x' } }, '--reference --env NODE_OPTIONS=--import=x'],
    [{ ...reference, project: '/their/project' }, '  /their/project'],
  ])('starts nothing, and shows the arguments that name its node (%#)', async (stored, shown) => {
    await expect(foreign(stored)).rejects.toMatchObject({
      code: 'usage',
      message: expect.stringContaining(shown),
    });
  });

  test('may name the reference node', async () => {
    expect((await foreign({ ...reference, env: { RAFT_RPC: 'on' } })).env).toEqual({ RAFT_RPC: 'on' });
  });

  test('gives a named node neither its variables nor an adapter file', async () => {
    const lines: string[] = [];
    const cmd = './mine';
    const spec = await foreign(record, { cmd }, (line) => void lines.push(line));
    expect([spec.adapter, spec.env, lines]).toEqual(['etcd', {}, [expect.stringContaining('--env A=1')]]);
    const withFile = { ...bare, speaks: import.meta.filename };
    await expect(foreign(withFile, { cmd })).rejects.toThrow('--adapter none');
    expect((await foreign(withFile, { cmd, adapter: 'none' })).adapter).toBeUndefined();
  });

  test('is shown without control characters, and quoted', async () => {
    const argv: [string, ...string[]] = ['sh', '-c', "a\u001B[2K\r\n\u202E'; $(b)"];
    const error = foreign({ ...bare, node: { kind: 'command', argv, directory: '/' } });
    await expect(error).rejects.toThrow(String.raw`sh -c 'a\u{1b}[2K\u{d}\u{a}\u{202e}'\''; $(b)', in /`);
    await expect(error).rejects.not.toThrow('\u001B');
  });
});

/** Programs written against earlier releases must still compile (`make check` verifies this) and run. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { checkOperations, drawHistory, type Model, type Operation, register } from 'porcupine-ts';
import {
  adapterFor,
  createProcessCluster,
  generatePlan,
  judge,
  type BasicAdapter,
  type Cluster,
  type Judgement,
  type NodeHandle,
} from 'raft-lab';
import { optionsOf } from '../lab/hosts/testdata/options.ts';
import { eventually } from '../lab/support/testing/eventually.ts';

type Input = { readonly f: 'read' } | { readonly f: 'write'; readonly value: number };

const model: Model<number, Input, number> = {
  name: 'mine',
  init: () => 0,
  step: (state, input, output) => {
    if (input.f === 'write') return input.value;
    return output === undefined || output === state ? state : undefined;
  },
  readOnly: (input) => input.f === 'read',
};
const history: Operation<Input, number>[] = [
  { id: 1, process: 1, call: 1, return: 2, outcome: 'ok', input: { f: 'write', value: 4 }, output: 0 },
  { id: 2, process: 2, call: 3, return: 4, outcome: 'ok', input: { f: 'read' }, output: 4 },
];

test('readOnly of a model accepts only an input', () => {
  expect(model.readOnly?.({ f: 'read' })).toBe(true);
  expect(register({ initial: null }).readOnly?.({ f: 'read', key: 'x' })).toBe(true);
});

test('drawHistory accepts a describe callback', () => {
  const result = checkOperations(model, history);
  expect(drawHistory({ history, result, describe: ({ input }) => input.f })).toContain('linearizable');
});

test('a node from the parts of the first release serves a client through `door`', async () => {
  await using logs = await mkdtempDisposable(join(tmpdir(), 'first-release-'));
  const program = join(import.meta.dirname, 'first-release-node.ts');
  await using cluster = await createProcessCluster({
    ...optionsOf('n1'),
    runId: basename(logs.path),
    source: { kind: 'command', argv: [process.execPath, '--conditions=raft-lab:source', program] },
    logDirectory: logs.path,
  });
  await cluster.start('n1');
  const door: Cluster['door'] = (node, via) => cluster.door(node, via);
  const write = {
    method: 'PUT',
    path: '/registers/x',
    headers: { 'content-type': 'application/json' },
    body: '{"value":"1"}',
    timeoutMs: 5_000,
  } as const;
  await eventually(async () =>
    expect(await door('n1', 'clients').send(write)).toMatchObject({ status: 200 }),
  );
  expect(await cluster.output('n1')).toContain('my registers');
});

test('a basic adapter may omit methods of `members` (7a3bd828), and a program may call them unchecked (6ee7f8c3)', async () => {
  const removed: unknown[] = [];
  const full: BasicAdapter = await adapterFor('etcd');
  const partial: BasicAdapter = {
    ...full,
    members: {
      rejoin: 'never',
      add: (node, name, address, change) =>
        Promise.reject(new Error([node.id, name, address, ...change.voters].join())),
      remove: (_, member) => Promise.resolve(void removed.push(member)),
    },
  };
  const listing: BasicAdapter = {
    ...partial,
    members: { ...partial.members, list: () => Promise.resolve({ voters: ['n1'], learners: [] }) },
  };
  const { members } = await adapterFor(listing);
  const node = {} as NodeHandle;
  expect((await members?.list(node))?.voters.map((voter) => voter.toUpperCase())).toEqual(['N1']);
  await members?.remove(node, 'n1');
  expect(removed).toEqual(['n1']);
});

test('a judgement may omit `ignored` (6ee7f8c3), and a program may read it unchecked (7a3bd828)', () => {
  const plan = generatePlan({ seed: 1, nodes: 3, durationMs: 1_000, kinds: [], rate: 1 });
  const { ignored, ...former } = judge({ plan, history: [] });
  const own: Judgement = former;
  const namesIn = (judgement: Judgement): string[] => judgement.ignored.map(({ name }) => name);
  expect(namesIn({ ...own, ignored })).toEqual([]);
});

/** Programs written against earlier releases must still compile (`make check` verifies this) and run. */
import { expect, test } from '@jest/globals';
import { referenceComposition, runNode, type Composition } from '@raft-lab/node';
import { checkOperations, drawHistory, type Model, type Operation, register } from 'porcupine-ts';
import {
  adapterFor,
  generatePlan,
  judge,
  type BasicAdapter,
  type Cluster,
  type createProcessCluster,
  type Judgement,
  type NodeHandle,
} from 'raft-lab';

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

test('a node can be composed from the parts of the first release', () => {
  const { rules, openStorage, createRegisters, acknowledgeAt, atDeadline } = referenceComposition;
  const mine: Composition = { rules, openStorage, createRegisters, acknowledgeAt, atDeadline };
  const run: (composition: Composition) => Promise<never> = runNode;
  expect({ ...referenceComposition, ...mine }).toEqual(referenceComposition);
  expect(run).toBeDefined();
});

test('a cluster still has the member `door`', () => {
  type DoorOfTheLab = Awaited<ReturnType<typeof createProcessCluster>>['door'];
  const given = (door: DoorOfTheLab): Cluster['door'] => door;
  expect(given).toBeDefined();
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

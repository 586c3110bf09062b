import { describe, expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import type { Status } from '../../formats/history/history.ts';
import { message } from './message.ts';
import type { Context } from './nemesis.ts';
import { viewOf } from './testdata/view.ts';

const nodes = ['n1', 'n2', 'n3'];
const fault = { kind: 'message', target: 'leader', of: 'AppendEntries', nth: 2, how: 'lose' } as const;

const viewWith = (features: string[]) => {
  const status = (id: string): Status => ({ id, role: 'follower', term: 1, leader: 'n1', features });
  return viewOf(nodes, { status });
};

/** Injects the message fault. The fake links report a matching message after `pollsUntilMatch` polls. */
async function beginWhere(pollsUntilMatch: number) {
  let polls = 0;
  const links = {
    impose: () => Promise.resolve(),
    hasMet: () => Promise.resolve(++polls >= pollsUntilMatch),
  };
  const context = { links, view: () => ({}), sleep: () => Promise.resolve() } as unknown as Context;
  return message.begin({ step: 's', fault, nodes: ['n1'], rules: [] }, context);
}

describe('a message fault', () => {
  test('applies to messages from the target, to all nodes or to `others`', () => {
    const flowsOf = (others?: string) => {
      const found = message.resolve({ ...fault, others }, viewWith(['rpc']), seededRandom(1));
      if (found.kind === 'skipped') throw new Error(found.reason);
      return found.rules;
    };
    const effect = { kind: 'message', of: 'AppendEntries', nth: 2, how: 'lose' };
    expect(flowsOf('n3')).toEqual([{ flow: { from: 'n1', to: 'n3' }, effect }]);
    expect(flowsOf().map(({ flow }) => flow.to)).toEqual(['n2', 'n3']);
  });

  test('is active once a matching message arrives, and is skipped if none does', async () => {
    expect(await beginWhere(3)).toBeUndefined();
    expect(await beginWhere(Infinity)).toEqual({
      nodes: ['n1'],
      givenUp: expect.stringContaining('10 s'),
    });
  });

  test('is skipped if the nodes do not list the rpc feature', () => {
    const found = message.resolve(fault, viewWith([]), seededRandom(1));
    expect(found).toMatchObject({ kind: 'skipped', isFinal: true });
  });
});

import { describe, expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import type { Status } from '../../formats/history/history.ts';
import { largestMinority } from '../../scenario/node-ids.ts';
import { resolveTarget } from './targets.ts';
import type { NemesisView } from './nemesis.ts';
import { viewOf } from './testdata/view.ts';

const view = viewOf(['n1', 'n2', 'n3', 'n4', 'n5'], { running: ['n1', 'n2', 'n3', 'n4'], leader: 'n2' });
const resolve = (target: string, of: NemesisView = view) => resolveTarget(target, of, seededRandom(4));

describe('targets', () => {
  test('resolves the leader, all running nodes, and node names', () => {
    expect(resolve('leader')).toEqual(['n2']);
    expect(resolve('all')).toEqual(['n1', 'n2', 'n3', 'n4']);
    expect(resolve('n4+n1')).toEqual(['n4', 'n1']);
  });

  test('followers exclude the leader, and voters may include it', () => {
    const followers = new Set<string>();
    const voters = new Set<string>();
    for (let seed = 0; seed < 60; seed += 1) {
      const of = (target: string) => resolveTarget(target, view, seededRandom(seed)) as string[];
      for (const node of of('followers:2')) followers.add(node);
      for (const node of of('voters:1')) voters.add(node);
    }
    expect([...followers].sort()).toEqual(['n1', 'n3', 'n4']);
    expect([...voters].sort()).toEqual(['n1', 'n2', 'n3', 'n4']);
  });

  test('minority and majority have the right sizes', () => {
    expect([1, 2, 3, 4, 5, 6, 7].map(largestMinority)).toEqual([0, 0, 1, 1, 2, 2, 3]);
    expect(resolve('minority')).toHaveLength(2);
    expect(resolve('majority')).toHaveLength(3);
    const even = { ...view, voters: ['n1', 'n2', 'n3', 'n4'] };
    expect(resolve('majority', even)).toHaveLength(3);
  });

  test('ahead picks the highest commit indices, leader first; behind picks the lowest', () => {
    const commits: Readonly<Record<string, number>> = { n1: 7, n2: 7, n3: 7, n4: 5, n5: 6 };
    const status = (node: string): Status => ({
      id: node,
      role: 'follower',
      term: 1,
      leader: null,
      features: [],
      commitIndex: commits[node] ?? 0,
    });
    const five = { ...view, running: view.nodes, status };
    const ahead = resolve('ahead', five);
    expect(ahead).toHaveLength(2);
    expect(ahead).toContain('n2');
    expect(resolve('behind', five)).toEqual(['n4', 'n5']);
    // If no node reports a commit index, the leader still comes first and the others are chosen at random.
    expect(resolve('ahead', view)).toContain('n2');
  });

  test('like picks the nodes of an earlier step, and unlike the other followers', () => {
    const targetsOfStep = (step: string) => (step === 's1' ? ['n1', 'n3'] : undefined);
    expect(resolve('like:s1', { ...view, targetsOfStep })).toEqual(['n1', 'n3']);
    expect(resolve('unlike:s1', { ...view, targetsOfStep })).toEqual(['n4']);
    expect(resolve('like:s2', { ...view, targetsOfStep })).toMatchObject({
      code: 'no-earlier-targets',
      reason: expect.stringContaining('s2'),
    });
  });

  test('a node that is down cannot be a target', () => {
    expect(resolve('n5')).toMatchObject({ code: 'not-running', reason: expect.stringContaining('n5') });
    expect(resolve('all', { ...view, running: [] })).toMatchObject({ code: 'not-running' });
  });
});

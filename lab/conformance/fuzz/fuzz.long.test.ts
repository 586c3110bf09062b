/** Drawn steps with real processes: a right node is never accused, and a wrong one is found. */
import { expect, test } from '@jest/globals';
import { chooseCluster } from '../../cluster/choose-cluster.ts';
import { nodesAtATime } from '../runner/test-node.ts';
import { LoneNodes } from '../runner/lone-nodes.ts';
import { renderFuzzResult } from '../report/render-results.ts';
import { fuzz, type FuzzResult } from './fuzz.ts';

const limitMs = 600_000;

async function search(ms: number, mutant?: string): Promise<FuzzResult> {
  const chosen = await chooseCluster({ cluster: 'process', mutant }, () => undefined);
  const interrupted = new AbortController().signal;
  const node = { ...chosen, env: {} };
  await using nodes = await LoneNodes.prepare(node);
  const options = { firstSeed: 1, atATime: nodesAtATime(node), record: undefined, interrupted };
  return await fuzz(nodes, { ...options, signal: AbortSignal.timeout(ms) });
}

test(
  'the reference node makes no mistake',
  async () => {
    const { plays, found } = await search(60_000);
    expect(plays.failure).toBeUndefined();
    expect(plays.held).toBeGreaterThan(0);
    expect(found).toBeUndefined();
  },
  limitMs,
);

test(
  'a node that votes for any log is found, with the steps that it needs',
  async () => {
    const { found } = await search(limitMs / 2, 'votes-for-any-log');
    expect(found?.steps.length).toBeLessThanOrEqual(6);
  },
  limitMs,
);

// This mistake depends on time, so that it may keep steps that it does not need.
test(
  'a leader that answers reads from memory is found',
  async () => {
    const { plays, found } = await search(limitMs / 2, 'stale-reads');
    expect(found).toMatchObject({ mistake: 'answers' });
    expect(renderFuzzResult(plays, 'raft-lab again small-test.json')).toMatch(
      /^FAIL .*asked .*n1 calls an election.*seen .*stale read.*again +raft-lab again small-test\.json$/ms,
    );
  },
  limitMs,
);

import { expect, test } from '@jest/globals';
import type { Status } from '../../formats/history/history.ts';
import { scenarioFrom } from '../../scenario/parse-scenario.ts';
import { ClockedCluster } from './clocked-cluster.ts';
import type { ClockedProgram } from './clocked-process.ts';
import { demand } from './healed.ts';

type StatusAt = (seconds: number) => Partial<Status>;

const ignore = (): void => undefined;

/** Returns a node that does nothing but report its status. */
const reporting = (statusAt: StatusAt): ClockedProgram => ({
  createProcess: (id, { time }) => ({
    ...{ id, starts: 1, isUp: true, start: ignore, end: ignore, handle: ignore, complete: ignore },
    state: 'up',
    output: { log: '', tail: '' },
    disk: { cutPower: ignore },
    serve(_, reply) {
      const status = {
        id,
        role: 'follower',
        term: 1,
        leader: null,
        features: [],
        ...statusAt(Math.floor(time.nowNs() / 1e9)),
      };
      reply({ status: 200, headers: {}, body: JSON.stringify(status) });
    },
  }),
});

test.each<[string, number, StatusAt]>([
  ['never advances', 15, () => ({})],
  [
    'applies an entry every 10 s, also beyond the three writes',
    45,
    (at) => ({ appliedIndex: Math.floor(at / 10) }),
  ],
  ['truncates and appends the same entry', 16, (at) => ({ lastLogIndex: at % 2 })],
  ['campaigns for ever', 60, (at) => ({ term: at })],
])('a node that %s has stalled after %d virtual seconds', async (_, seconds, statusAt) => {
  const scenario = scenarioFrom({ clocks: 'separate', nodes: 1 }, ['converge']);
  using cluster = new ClockedCluster(reporting(statusAt), scenario, {});
  for (const key of ['a', 'b', 'c']) await cluster.write(cluster.node('n1'), { key });
  let waitedMs = 0;
  await demand(cluster, (ms) => {
    waitedMs = ms;
    return 'the goal is not reached';
  });
  expect([cluster.ending()?.harm?.kind, waitedMs]).toEqual(['no-progress', seconds * 1_000]);
});

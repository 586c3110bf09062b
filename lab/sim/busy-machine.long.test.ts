/** The questions in virtual time, while the lab, the links and the disk are late as on a busy machine. */
import { expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import type { PeerEvents } from '../cluster/played-peers.ts';
import { ask } from '../conformance/runner/run-suite.ts';
import { renderSuiteResult } from '../conformance/report/render-results.ts';
import { realConditions } from './world/conditions.ts';
import { SimCluster } from './world/sim-cluster.ts';

const seeds = Array.from({ length: 20 }, (_, i) => i + 1);

const busy = {
  ...realConditions,
  startMs: [300, 1_500] as const,
  drift: 0.1,
  network: { ...realConditions.network, delayMs: [0.2, 3] as const, clogsPerMinute: 60, clogMsMax: 400 },
  disk: { ...realConditions.disk, slow: 0.05, slowMsMax: 300 },
};

test.each(seeds)('a right node on a busy machine breaks no rule (seed %i)', async (seed) => {
  const random = seededRandom(seed);
  /** The lab wakes up late: often by a little, sometimes by more than an election takes. */
  const lateMs = (): number => (random.chance(1 / 8) ? random.int(20, 800) : random.int(0, 10));
  const broken = [];
  const asking = ask({
    open: ({ nodes, voters, snapshotEntries, ...settings }) => {
      const conditions = { ...busy, snapshotEntries };
      const cluster = new SimCluster({
        ...{
          seed,
          nodes,
          voters: nodes.slice(0, voters),
          snapshotEntries,
          conditions,
          checksInvariants: false,
        },
        ...settings,
      });
      const { clock } = cluster;
      const sleep = clock.sleep.bind(clock);
      clock.sleep = (ms, signal) => sleep(ms + lateMs(), signal);
      const play = cluster.playPeers.bind(cluster);
      cluster.playPeers = (node, events) => {
        /** The calls to each peer come late, and in order. */
        const latest = new Map<string, Promise<unknown>>();
        const onCall: PeerEvents['onCall'] = (to, call, answer) => {
          const heard = Promise.all([latest.get(to), sleep(lateMs())]);
          latest.set(
            to,
            heard.then(() => events.onCall(to, call, answer)),
          );
        };
        return play(node, { ...events, onCall });
      };
      return Promise.resolve(cluster);
    },
  });
  for await (const asked of asking) if (asked.outcome === 'broken') broken.push(asked);
  expect(broken.map((asked) => renderSuiteResult([asked], 'raft-lab'))).toEqual([]);
});

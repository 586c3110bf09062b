/**
 * Runs the conformance suite in virtual time on a simulated overloaded machine, which delays the lab's
 * timers, the network and the disk.
 */
import { expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import type { PeerEvents } from '../../adapters/peers/peer-simulator.ts';
import { casesWithoutCrashPoints } from '../../conformance/cases/all-cases.ts';
import { runCasesOn } from '../../conformance/fixture/case-batches.ts';
import { isDeviation } from '../../conformance/fixture/case-result.ts';
import { CaseFixture } from '../../conformance/fixture/case-fixture.ts';
import { labelOf } from '../../stages/checks/reported-check.ts';
import { referenceCluster } from '../reference/reference-program.ts';
import { realConditions } from '../world/conditions.ts';
import { concludedCases, terminalOf } from '../../conformance/testdata/concluded.ts';
import { seeds } from '../../support/testing/sampled.ts';

/**
 * The minimum number of test cases that must pass. The simulated overload may make a few test cases
 * inconclusive. Without this minimum, this test would succeed even if all of them were inconclusive.
 */
const passedMin = 0.9 * casesWithoutCrashPoints.length;

const busy = {
  ...realConditions,
  startMs: [300, 1_500] as const,
  drift: 0.1,
  network: { ...realConditions.network, delayMs: [0.2, 3] as const, clogsPerMinute: 60, clogMsMax: 400 },
  disk: { ...realConditions.disk, slow: 0.05, slowMsMax: 300 },
};

test.each(seeds([1], 20))(
  'a correct node on an overloaded machine fails no test case (seed %i)',
  async (seed) => {
    const random = seededRandom(seed);
    /** The lab's timers fire late: usually by a little, sometimes by more than an election timeout. */
    const lateMs = (): number => (random.chance(1 / 8) ? random.int(20, 800) : random.int(0, 10));
    await using fixture = new CaseFixture({
      open: ({ nodes, voters, snapshotEntries, ...settings }) => {
        const conditions = { ...busy, snapshotEntries };
        const cluster = referenceCluster({
          seed,
          nodes,
          voters: nodes.slice(0, voters),
          snapshotEntries,
          conditions,
          usesRpc: true,
          checksInvariants: false,
          ...settings,
        });
        const { clock } = cluster;
        const sleep = clock.sleep.bind(clock);
        clock.sleep = (ms, signal) => sleep(ms + lateMs(), signal);
        const listen = cluster.playPeers.bind(cluster);
        cluster.playPeers = (node, events) => {
          /**
           * For each peer, the delivery of the latest RPC. The next RPC waits for it, so delays never reorder
           * RPCs.
           */
          const latest = new Map<string, Promise<unknown>>();
          const onCall: PeerEvents['onCall'] = (to, call, respond) => {
            const arrival = Promise.all([latest.get(to), sleep(lateMs())]);
            latest.set(
              to,
              arrival.then(() => events.onCall(to, call, respond)),
            );
          };
          return listen(node, { ...events, onCall });
        };
        return Promise.resolve(cluster);
      },
    });
    const results = await runCasesOn(fixture, casesWithoutCrashPoints);
    const failed = results.filter(isDeviation);
    expect(failed.map((result) => terminalOf(concludedCases([result])))).toEqual([]);
    expect(results.filter((result) => labelOf(result) === 'passed').length).toBeGreaterThanOrEqual(passedMin);
  },
);

/** Puts the simulator behind the testkit's API, so that scripted tests run in virtual time. */
import { judge } from '../../check/verdict.ts';
import { smallRunInfo } from '../../results/report/testdata/small-run.ts';
import { run } from '../../run/run.ts';
import { changedNode } from '../../sim/reference/changed-node.ts';
import { realConditions } from '../../sim/world/conditions.ts';
import { referenceCluster } from '../../sim/reference/reference-program.ts';
import type { openRun } from '../open-run.ts';
import { RunHistory } from '../run-history.ts';
import { startClusterWith, type ClusterSettings } from '../start-cluster.ts';
import type { TestCluster } from '../test-cluster.ts';

/** The simulator's own invariants are off, so that only what a real run can observe decides the verdict. */
export const openSimulated: typeof openRun = ({ mutant, variant, keepGoing = false }, plan) =>
  Promise.resolve({
    directory: smallRunInfo.directory,
    start(signal, driver) {
      const cluster = referenceCluster({
        ...plan,
        conditions: realConditions,
        checksInvariants: false,
        mutant: changedNode({ mutant, variant }),
      });
      return run({
        plan,
        createCluster: () => Promise.resolve(cluster),
        clusterOptions: {
          runId: 'run',
          source: { kind: 'command', argv: ['core'] },
          logDirectory: '',
          env: {},
          readyTimeoutMs: 10_000,
        },
        openHistory: () => ({ append: () => undefined, close: () => Promise.resolve() }),
        signal,
        keepGoing,
        virtualClock: cluster.clock,
        ...(driver && { conductor: driver }),
      });
    },
    finish({ history }, executed) {
      const recorded = { plan: executed, history };
      return Promise.resolve(new RunHistory(recorded, judge(recorded), smallRunInfo));
    },
  });

/** The test must await nothing but the cluster's methods, because virtual time races ahead during real I/O. */
export function simulatedCluster(settings: ClusterSettings = {}): Promise<TestCluster> {
  return startClusterWith(openSimulated, { seed: 1, ...settings });
}

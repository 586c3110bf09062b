import { expect, test } from '@jest/globals';
import type { Status } from '../../formats/history/history.ts';
import { scenarioFrom } from '../../scenario/parse-scenario.ts';
import { ClockedExecutor } from './executor.ts';
import { separateClocksCluster } from '../cluster/separate-clocks.ts';
import type { CreateProgram } from '../cluster/sim-program.ts';
import { SimDisk } from '../reference/sim-disk.ts';
import { demand } from './healed.ts';

type StatusAt = (seconds: number) => Partial<Status>;

/** Returns a node that does nothing but report its status. */
const reporting =
  (statusAt: StatusAt): CreateProgram =>
  () => ({
    transport: 'calls',
    usesRpc: true,
    install: ({ id, context }) => ({
      disk: new SimDisk(context, id),
      output: { log: '', tail: '' },
      spawn: (host) => ({
        end: () => undefined,
        receive(input) {
          if (input.kind === 'start') host.ready();
          if (input.kind !== 'client') return;
          const reported = statusAt(Math.floor(context.time.nowNs() / 1e9));
          const status = { id, role: 'follower', term: 1, leader: null, features: [], ...reported };
          host.reply(input.id, { status: 200, headers: {}, body: JSON.stringify(status) });
        },
      }),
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
  using cluster = separateClocksCluster(reporting(statusAt), scenario);
  const executor = new ClockedExecutor(cluster, scenario);
  await executor.start(executor.node('n1'));
  for (const key of ['a', 'b', 'c']) await executor.write(executor.node('n1'), { key });
  let waitedMs = 0;
  await demand(executor, (ms) => {
    waitedMs = ms;
    return 'the goal is not reached';
  });
  expect([executor.ending()?.harm?.kind, waitedMs]).toEqual(['no-progress', seconds * 1_000]);
});

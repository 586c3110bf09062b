/** How a test's run ends if the test does not reach its assertions. */
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import type { RunHistory } from './run-history.ts';
import { startClusterWith, type ClusterSettings } from './start-cluster.ts';
import { runWorkload, type TestCluster } from './index.ts';
import { openSimulated } from './testdata/simulated-cluster.ts';

/** Starts a simulated cluster, and collects the histories whose reports a real run would write. */
async function reportingCluster(settings: ClusterSettings = {}) {
  const reported: RunHistory[] = [];
  const cluster = await startClusterWith(
    async (...values) => {
      const opened = await openSimulated(...values);
      return {
        ...opened,
        async finish(...results) {
          const history = await opened.finish(...results);
          reported.push(history);
          return history;
        },
      };
    },
    { seed: 1, ...settings },
  );
  return { cluster, reported };
}

async function readStale(cluster: TestCluster): Promise<void> {
  const follower = (await cluster.leader()) === 'n1' ? 'n2' : 'n1';
  await cluster.partition(follower);
  await cluster.writeAtLeader('x');
  await cluster.client(follower).read('x');
}

afterEach(() => {
  jest.useRealTimers();
  jest.restoreAllMocks();
});

describe('a cluster that is stopped', () => {
  test.each<[string, (cluster: TestCluster) => Promise<unknown>]>([
    ['at once', () => Promise.resolve()],
    ['after a write', (cluster) => cluster.writeAtLeader('x')],
    ['while all nodes are down', (cluster) => cluster.kill('all').then(() => cluster.sleep(20_000))],
    [
      'during a partition',
      async (cluster) => {
        await cluster.partition((await cluster.writeAtLeader('x')).node);
        await cluster.sleep(20_000);
      },
    ],
    [
      'by an error during the workload',
      (cluster) => {
        const during = (): Promise<void> => cluster.sleep(500).then(() => Promise.reject(new Error('mine')));
        return expect(runWorkload(cluster, { rate: 20, during })).rejects.toThrow('mine');
      },
    ],
  ])('%s gets one report, which neither passes nor blames a correct node', async (_name, script) => {
    const { cluster, reported } = await reportingCluster();
    await script(cluster);
    await Promise.all([cluster.stop(), cluster.stop()]);
    expect(reported.map(({ verdict }) => verdict)).toEqual(['undecided']);
  });

  test('after history() gets no second report', async () => {
    const { cluster, reported } = await reportingCluster();
    const history = await cluster.history();
    await cluster.stop();
    expect(reported).toEqual([history]);
  });

  test('after a violation that the test has not seen prints the violation', async () => {
    const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
    const { cluster, reported } = await reportingCluster({ mutant: 'reads-at-followers' });
    await readStale(cluster);
    await cluster.stop();
    expect(reported.map(({ verdict }) => verdict)).toEqual(['fail']);
    expect(write.mock.calls).toEqual([[expect.stringMatching(/x-1.*report\.html/s)]]);
  });
});

test('after a violation, each of several concurrent steps has the evidence and the line of the test', async () => {
  await using cluster = (await reportingCluster({ mutant: 'reads-at-followers' })).cluster;
  await readStale(cluster);
  const steps = [cluster.heal(), cluster.resume(), cluster.kill('n1'), cluster.client('n1').read('x')];
  const reason = {
    message: expect.stringMatching(/x-1.*report\.html/s),
    stack: expect.stringMatching(/report\.html(\n(?! +at ).*)*\n +at .*test-run\.test\.ts/),
  };
  for (const step of await Promise.allSettled(steps)) expect(step).toMatchObject({ reason });
});

test('fake timers that a run has seen end it without a verdict, even if they are gone again', async () => {
  const { cluster, reported } = await reportingCluster();
  const sleeping = cluster.sleep(1_000).catch((error: unknown) => error);
  jest.useFakeTimers({ doNotFake: ['queueMicrotask', 'nextTick', 'setImmediate'] });
  const fake = setTimeout;
  const error = { code: 'usage', message: expect.stringContaining('useRealTimers') };
  expect(await sleeping).toMatchObject(error);
  await cluster.stop();
  expect(setTimeout).toBe(fake);
  jest.useRealTimers();
  await expect(cluster.history()).rejects.toMatchObject(error);
  expect(reported).toEqual([]);
});

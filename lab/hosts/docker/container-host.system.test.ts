import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import { optionsOf } from '../testdata/options.ts';
import { createDockerCluster } from './docker-cluster.ts';
import { requireEngine } from './engine.ts';
import { describeWithEngine, prepareNoShellImage } from './testing/test-engine.ts';

let runs = 0;

async function startNode(stack: AsyncDisposableStack, options: Partial<ClusterOptions> = {}) {
  const engine = await requireEngine();
  const image = await prepareNoShellImage(engine);
  const runId = `host-${process.pid}-${(runs += 1)}`;
  const logDirectory = await mkdtemp(join(tmpdir(), 'raft-lab-logs-'));
  stack.defer(() => rm(logDirectory, { recursive: true }));
  const source = { kind: 'image', image } as const;
  const cluster = stack.use(
    await createDockerCluster({ runId, source, logDirectory, ...optionsOf('n1'), ...options }),
  );
  await cluster.start('n1');
  const container = engine.getContainer(`raft-lab-${runId}-n1`);
  return {
    cluster,
    container,
    startedAt: async () => (await container.inspect()).State.StartedAt,
    status: async (): Promise<unknown> => {
      const request = { method: 'GET', path: '/status', timeoutMs: 30_000 } as const;
      return JSON.parse((await cluster.endpoint('n1', 'observer').send(request)).body);
    },
  };
}

(await describeWithEngine())('a container without a shell', () => {
  test('outlives a crash of its node, which ends all its processes and empties /tmp', async () => {
    await using stack = new AsyncDisposableStack();
    const { cluster, startedAt, status } = await startNode(stack);
    const before = await startedAt();
    await cluster.kill('n1');
    await cluster.start('n1');
    expect(await startedAt()).toBe(before);
    expect(await status()).toMatchObject({
      processes: 2,
      data: ['unflushed'],
      commands: 'EACCES',
      timeWait: '0',
    });
  });

  test('outlives power cuts and wipes of its disk', async () => {
    await using stack = new AsyncDisposableStack();
    const { cluster, startedAt, status } = await startNode(stack, { powerCuts: true });
    expect(cluster.diskFaultsSkipped).toBeUndefined();
    const before = await startedAt();
    for (const wipes of [false, true, false]) {
      await (wipes ? cluster.kill('n1') : cluster.cutPower('n1'));
      if (wipes) await cluster.wipe('n1');
      await cluster.start('n1');
      expect(await status()).toMatchObject({ data: [] });
    }
    expect(await startedAt()).toBe(before);
  });

  test('is restarted instead if the node must be its first process', async () => {
    await using stack = new AsyncDisposableStack();
    const { cluster, startedAt, status } = await startNode(stack, {
      env: { NEEDS_PID_1: '1' },
      powerCuts: true,
    });
    const before = await startedAt();
    await cluster.kill('n1');
    await cluster.start('n1');
    expect(await startedAt()).not.toBe(before);
    expect(await status()).toMatchObject({ pid: 1, data: ['unflushed'] });
  });

  test('that is killed from outside is a failure of the lab, not of the node', async () => {
    await using stack = new AsyncDisposableStack();
    const { cluster, container } = await startNode(stack);
    await container.kill();
    expect(await cluster.failure).toMatchObject({ code: 'engine' });
  });
});

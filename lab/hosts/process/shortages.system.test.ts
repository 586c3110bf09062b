/** The machine's readings are made up, and everything else is real. */
import { afterEach, expect, test } from '@jest/globals';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { judge } from '../../check/verdict.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { mebibyte, thisMachine } from '../../os/limits/machine.ts';
import { run } from '../../run/run.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { echoCommand, singleNode } from '../testdata/single-node.ts';
import { createProcessCluster } from './process-cluster.ts';

const complains = 'echo no space left on device; sleep 0.1';
const named = { code: 'environment', message: expect.stringContaining('the test’s disk') };

function setFreeDisk(mebibytes: number): void {
  thisMachine().limits = () => [
    { resource: 'disk', name: 'the test’s disk', total: 2 ** 40, free: mebibytes * mebibyte },
  ];
}
afterEach(() => void Reflect.deleteProperty(thisMachine(), 'limits'));

test.each([
  [60, 4, 'shortage'],
  [60_000, 1, 'start-failed'],
])('with %i MiB free, a run whose nodes lack space has the exit code %i', async (free, exitCode, event) => {
  setFreeDisk(free);
  await using node = await singleNode(['sh', '-c', `${complains}; exit 1`]);
  const { source, logDirectory, runId } = node.options;
  const plan = generatePlan({ seed: 1, nodes: 3, durationMs: 1_000, kinds: [], rate: 1 });
  const { history, removed } = await run({
    plan,
    createCluster: createProcessCluster,
    clusterOptions: { runId: `${runId}-run`, source, logDirectory, env: {}, readyTimeoutMs: 10_000 },
    openHistory: () => ({ append: () => undefined, close: () => Promise.resolve() }),
    signal: new AbortController().signal,
  });
  await removed;
  expect(history.map(({ f }) => f)).toContain(event);
  expect(judge({ plan, history }).exitCode).toBe(exitCode);
});

test('a cluster is refused if the lab’s helpers would lack threads', async () => {
  thisMachine().limits = () => [{ resource: 'threads', name: 'the test’s limit', total: 30, free: 10 }];
  await expect(singleNode(['true'])).rejects.toThrow('the test’s limit');
});

test('a node that never becomes ready during a shortage is not to blame', async () => {
  setFreeDisk(0);
  await using node = await singleNode(['sleep', '60'], {}, { readyTimeoutMs: 200 });
  await expect(node.cluster.start('n1')).rejects.toMatchObject(named);
});

test('a node that exceeds its own disk limit is to blame, even during a shortage', async () => {
  setFreeDisk(0);
  const script = `head -c 2000000 /dev/zero > "$RAFT_DATA/leak"; exec sleep 60`;
  await using node = await singleNode(['sh', '-c', script], {}, { diskBytesMax: mebibyte });
  await expect(node.cluster.start('n1')).rejects.toMatchObject({ exit: { limit: expect.any(String) } });
});

test('on a small disk, a crash counts unless the node has lacked space', async () => {
  setFreeDisk(60);
  const script = `${echoCommand} & until [ -s last ]; do sleep 0.05; done; . ./last; exit 1`;
  await using node = await singleNode(['sh', '-c', script]);
  const last = join(node.directory, 'last');
  await node.cluster.start('n1');
  await writeFile(last, 'echo panic');
  await eventually(() => expect(node.exits).toHaveLength(1));
  await rm(last);
  await node.cluster.start('n1');
  await writeFile(last, complains);
  expect(await node.cluster.failure).toMatchObject(named);
  expect(node.exits).toHaveLength(1);
});

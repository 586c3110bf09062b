import { expect, test } from '@jest/globals';
import { NodeStartError, type Cluster } from '../cluster/cluster.ts';
import { NodeController } from './node-controller.ts';
import type { Recorder } from './recorder.ts';

test('a run that stops because one node failed does not wait for another that is still starting', async () => {
  const hanging = Promise.withResolvers<undefined>();
  const lost = (node: string) => new NodeStartError(node, 'exited', `${node} ended`, '');
  const cluster = {
    start: (node: string) => (node === 'n1' ? hanging.promise : Promise.reject(lost(node))),
    onExit: () => undefined,
  } as unknown as Cluster;
  const recorded: string[] = [];
  const recorder = { observe: ({ node }: { node: string }) => recorded.push(node) } as unknown as Recorder;
  const over = new AbortController();
  const controller = new NodeController(cluster, recorder, ['n1', 'n2'], () => over.abort(), over.signal);
  await Promise.all(controller.nodes.map((node) => controller.start(node)));
  // Tearing down the cluster kills n1 while it is still starting. This must not be recorded as a failure of
  // n1.
  hanging.reject(lost('n1'));
  await hanging.promise.catch(() => undefined);
  expect(recorded).toEqual(['n2']);
});

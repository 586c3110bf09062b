import { expect, test } from '@jest/globals';
import { NodeStartError, type Cluster, type NodeExit } from '../cluster/cluster.ts';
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

test('a node that exits while it is starting is not recorded as up', async () => {
  const listeners: ((exit: NodeExit) => void)[] = [];
  const cluster = {
    onExit: (listener: (exit: NodeExit) => void) => listeners.push(listener),
    start: (node: string) => {
      for (const listener of listeners) listener({ node, code: 1, signal: null, output: '' });
      return Promise.resolve();
    },
  } as unknown as Cluster;
  const recorded: string[] = [];
  const recorder = { observe: ({ f }: { f: string }) => recorded.push(f) } as unknown as Recorder;
  const controller = new NodeController(
    cluster,
    recorder,
    ['n1'],
    () => undefined,
    new AbortController().signal,
  );
  await controller.start('n1');
  expect(recorded).toEqual(['exit']);
  expect(controller.state('n1')).toBe('lost');
});

/** Kills a node during its first start, which then fails with this exit, and starts it again. */
async function killInStart(exit?: NodeExit) {
  const events: unknown[] = [];
  const [first, begun] = [Promise.withResolvers<undefined>(), Promise.withResolvers<undefined>()];
  const starts = [first.promise];
  const cluster = {
    kind: 'process',
    onExit: () => undefined,
    start() {
      begun.resolve(undefined);
      return starts.shift() ?? Promise.resolve();
    },
    kill() {
      events.push('kill');
      first.reject(new NodeStartError('n1', 'exited', 'n1 exited', '', exit));
      return Promise.resolve();
    },
  } as unknown as Cluster;
  const recorder = { observe: ({ f }: { f: string }) => events.push(f) } as unknown as Recorder;
  const { signal } = new AbortController();
  const controller = new NodeController(cluster, recorder, ['n1'], () => undefined, signal);
  const starting = controller.start('n1');
  await begun.promise;
  await controller.kill('n1');
  first.resolve(undefined);
  await starting;
  await controller.start('n1');
  return { events, state: controller.state('n1') };
}

test('a kill ends a start at once, and the node starts again', async () => {
  expect(await killInStart()).toEqual({ events: ['life', 'kill', 'life'], state: 'up' });
});

test('a kill does not hide that the node had crashed in its start', async () => {
  const exit = { node: 'n1', code: 2, signal: null, output: '' };
  expect(await killInStart(exit)).toEqual({ events: ['life', 'kill', 'start-failed'], state: 'lost' });
});

/** A container cluster whose nodes run under the recorder. The other tests of containers use loop disks. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { NodeExit } from '../../cluster/cluster.ts';
import { RecorderSkip } from '../../disks/recording.ts';
import { describeAsRoot } from '../testdata/as-root.ts';
import { EchoClient, type Fixture } from '../testdata/echo-client.ts';
import { optionsOf } from '../testdata/options.ts';
import { refuseRecorder } from '../testdata/recorded.ts';
import { selectDisks } from '../testdata/select-disks.ts';
import { testDisks } from '../testing/disks.conformance.ts';
import { createDockerCluster } from './docker-cluster.ts';
import { describeWithEngine } from './testing/test-engine.ts';

selectDisks('recorder');

(await describeWithEngine())('containers', (image) => {
  describeAsRoot('with recorded disks', () => {
    const resources = new AsyncDisposableStack();
    let fixture: Fixture;

    beforeAll(async () => {
      const logDirectory = await mkdtemp(join(tmpdir(), 'raft-lab-logs-'));
      resources.defer(() => rm(logDirectory, { recursive: true }));
      const cluster = resources.use(
        await createDockerCluster({
          ...optionsOf('n1', 'n2', 'n3'),

          runId: `recorded-${process.pid}`,
          source: { kind: 'image', image },
          logDirectory,
          powerCuts: true,
        }),
      );
      const exits: NodeExit[] = [];
      cluster.onExit((exit) => exits.push(exit));
      fixture = { cluster, echo: new EchoClient(cluster), exits };
      await Promise.all(cluster.nodes.map((node) => cluster.start(node)));
    });
    afterAll(() => resources.disposeAsync());

    testDisks(() => fixture, true);

    test('a node that starts only without the recorder runs without it', async () => {
      await using stack = new AsyncDisposableStack();
      const logDirectory = await mkdtemp(join(tmpdir(), 'raft-lab-logs-'));
      stack.defer(() => rm(logDirectory, { recursive: true }));
      const command = ['sh', '-c', `${refuseRecorder}; exec node /echo-node.mjs`];
      await using cluster = await createDockerCluster({
        ...optionsOf('n1'),
        runId: `unrecorded-${process.pid}`,
        source: { kind: 'image', image, command },
        logDirectory,
        powerCuts: true,
      });
      expect(cluster.diskFaultsSkipped).toBeUndefined();
      await cluster.start('n1');
      expect(cluster.diskFaultsSkipped).toBeInstanceOf(RecorderSkip);
    });
  });
});

/** Supplies the data that a snapshot needs, and follows its transfer without captured messages. */
import { randomBytes, randomUUID } from 'node:crypto';
import { partitionDuringSnapshotInstall as round } from '../../formats/plan/generate/rounds/scenarios.ts';
import { PreconditionError, type Scenario } from '../scenario.ts';
import type { TestCluster } from '../test-cluster.ts';
import { RoundPlayer } from './play-round.ts';

/** The lab tells the nodes to compact their logs every 100 entries, and they may keep another 100. */
const entriesMissed = 160;
const keys = Array.from({ length: 20 }, (_, i) => `k${i}`);

export const partitionDuringSnapshotInstall: Scenario = {
  name: round.name,
  nodes: 3,
  features: ['snapshot'],
  catches: 'installs-without-restoring',
  async run(cluster) {
    const installs = async (node: string) => (await cluster.status(node))?.snapshotsInstalled ?? 0;
    const bytesSent = async () =>
      (await Promise.all(cluster.nodes.map((node) => cluster.bytesSent(node)))).reduce((a, b) => a + b);
    let [installsBefore, bytesBefore] = [0, 0];
    await new RoundPlayer(cluster, {
      async done([behind = '']) {
        installsBefore = await installs(behind);
        await compactWithout(cluster, behind);
        bytesBefore = await bytesSent();
      },
      async 'sends-snapshot'([behind = '']) {
        await cluster.waitFor(
          'the transfer to start',
          async () => (await bytesSent()) > bytesBefore + 20_000,
        );
        if ((await installs(behind)) > installsBefore)
          throw new PreconditionError(`${behind} installed the snapshot before the cut.`);
      },
      'installs-snapshot': ([behind = '']) =>
        cluster.waitFor(
          `${behind} to report the snapshot in snapshotsInstalled`,
          async () => (await installs(behind)) > installsBefore,
        ),
    }).play(round);
  },
};

async function compactWithout(cluster: TestCluster, behind: string): Promise<void> {
  // These values make a snapshot of 120 KB, which takes three seconds on the round's slow link.
  const client = cluster.client(await cluster.leader());
  await Promise.all(keys.map((key) => client.write(`large-${key}`, randomBytes(4_500).toString('base64'))));
  let written = 0;
  await cluster.waitFor(`${entriesMissed} writes`, async () => {
    const writer = cluster.client(await cluster.leader());
    const results = await Promise.all(keys.map((key) => writer.write(key, randomUUID())));
    written += results.filter(({ outcome }) => outcome === 'ok').length;
    return written >= entriesMissed;
  });
  const others = cluster.nodes.filter((node) => node !== behind);
  await cluster.injectFault({ kind: 'snapshot', target: others.join('+') });
  for (const node of others)
    await cluster.waitFor(
      `${node} to compact its log`,
      async () => ((await cluster.status(node))?.snapshotIndex ?? 0) >= entriesMissed,
    );
}

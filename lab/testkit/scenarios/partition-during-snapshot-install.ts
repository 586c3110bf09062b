import { randomBytes, randomUUID } from 'node:crypto';
import { PreconditionError, type Scenario } from '../scenario.ts';

/** The lab tells the nodes to compact their logs every 100 entries, and they may keep another 100. */
const entriesMissed = 160;
const keys = Array.from({ length: 20 }, (_, i) => `k${i}`);

/**
 * A follower falls so far behind that it needs a snapshot, and its links are cut during the transfer. After the
 * heal, it must install the whole snapshot and serve its data.
 */
export const partitionDuringSnapshotInstall: Scenario = {
  name: 'partition-during-snapshot-install',
  nodes: 3,
  features: ['snapshot'],
  catches: 'installs-without-restoring',
  async run(cluster) {
    const { node: leader } = await cluster.writeAtLeader('x');
    const [behind = '', other = ''] = cluster.nodes.filter((node) => node !== leader);
    const installs = async () => (await cluster.status(behind))?.snapshotsInstalled ?? 0;
    const bytesSent = async () => (await cluster.bytesSent(leader)) + (await cluster.bytesSent(other));

    // These values make a snapshot of 120 KB, which takes three seconds on the slow link below.
    const client = cluster.client(leader);
    await Promise.all(keys.map((key) => client.write(`large-${key}`, randomBytes(4_500).toString('base64'))));

    const isolation = await cluster.partition(behind, { cut: 'close' });
    await cluster.writeAtLeader('x');
    let written = 0;
    await cluster.waitFor(`${entriesMissed} writes`, async () => {
      const writer = cluster.client(await cluster.leader());
      const results = await Promise.all(keys.map((key) => writer.write(key, randomUUID())));
      written += results.filter(({ outcome }) => outcome === 'ok').length;
      return written >= entriesMissed;
    });
    await cluster.injectFault({ kind: 'snapshot', target: `${leader}+${other}` });
    for (const node of [leader, other])
      await cluster.waitFor(
        `${node} to compact its log`,
        async () => ((await cluster.status(node))?.snapshotIndex ?? 0) >= entriesMissed,
      );

    await cluster.injectFault({ kind: 'bandwidth', target: behind, kilobytesPerSecond: 40 });
    const [installsBefore, bytesBefore] = [await installs(), await bytesSent()];
    await isolation.lift();
    await cluster.waitFor('the transfer to start', async () => (await bytesSent()) > bytesBefore + 20_000);
    await cluster.partition(behind, { cut: 'close' });
    if ((await installs()) > installsBefore)
      throw new PreconditionError(`${behind} installed the snapshot before the cut.`);

    await cluster.heal();
    await cluster.waitFor(
      `${behind} to report the snapshot in snapshotsInstalled`,
      async () => (await installs()) > installsBefore,
    );
    await cluster.client(behind).read('x');
  },
};

import { randomBytes } from 'node:crypto';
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
    const hasSnapshot = async (node: string) =>
      ((await cluster.status(node))?.snapshotIndex ?? 0) >= entriesMissed;
    const bytesSent = async () => (await cluster.bytesSent(leader)) + (await cluster.bytesSent(other));

    const isolation = await cluster.partition(behind, { cut: 'close' });
    for (let written = 0; written < entriesMissed; written += keys.length)
      await Promise.all(keys.map((key) => cluster.writeAtLeader(key)));
    // These values make a snapshot of 120 KB, which takes three seconds on the slow link below.
    const client = cluster.client((await cluster.writeAtLeader('x')).node);
    await Promise.all(keys.map((key) => client.write(key, randomBytes(4_500).toString('base64'))));
    await cluster.injectFault({ kind: 'snapshot', target: `${leader}+${other}` });
    for (const node of [leader, other])
      await cluster.waitFor(`${node} to compact its log`, () => hasSnapshot(node));

    await cluster.injectFault({ kind: 'bandwidth', target: behind, kilobytesPerSecond: 40 });
    const before = await bytesSent();
    await isolation.lift();
    await cluster.waitFor('the transfer to start', async () => (await bytesSent()) > before + 20_000);
    await cluster.partition(behind, { cut: 'close' });
    if (await hasSnapshot(behind))
      throw new PreconditionError(`${behind} had the snapshot before the second cut.`);

    await cluster.heal();
    await cluster.waitFor(`${behind} to install the snapshot`, () => hasSnapshot(behind));
    await cluster.client(behind).read('x');
  },
};

/** Starts a cluster and waits to be killed by the test. Arguments: run ID, image, log directory. */
import { createDockerCluster } from '../docker-cluster.ts';
import { optionsOf } from '../../testdata/options.ts';

const [runId = '', image = '', logDirectory = ''] = process.argv.slice(2);
const cluster = await createDockerCluster({
  runId,
  source: { kind: 'image', image },
  ...optionsOf('n1', 'n2'),
  logDirectory,
});
await cluster.start('n1');
console.log('up');
setInterval(() => undefined, 60_000);

/** Starts a node of the project, and waits to be killed by the test. Arguments: run ID, folder. */
import { createProjectCluster } from './project-cluster.ts';

const [runId = '', folder = ''] = process.argv.slice(2);
const cluster = await createProjectCluster(runId, folder);
await cluster.start('n1');
console.log('up');
setInterval(() => undefined, 60_000);

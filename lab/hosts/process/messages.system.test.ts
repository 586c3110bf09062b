import { testMessages } from '../testing/messages.conformance.ts';
import { referenceCommand, referenceNodeDirectory } from '../reference-node.ts';
import { createProcessCluster } from './process-cluster.ts';

testMessages(createProcessCluster, async () => ({
  kind: 'command',
  argv: referenceCommand(process.execPath, await referenceNodeDirectory(), undefined),
}));

/**
 * The node that the tests start. Put your own node here: `{ command: './my-node' }` or `{ image:
 * 'my-node:latest' }`. The default is the lab's reference node. To see the tests fail, inject a bug into it
 * with `RAFT_LAB_MUTANT=early-ack npm test`.
 */
import type { NodeSettings } from 'raft-lab/jest';

const { NODE_COMMAND: command, RAFT_LAB_MUTANT: mutant } = process.env;

export const nodeUnderTest: NodeSettings = {
  cluster: 'process',
  ...(command === undefined ? {} : { command }),
  ...(mutant === undefined ? {} : { mutant }),
};

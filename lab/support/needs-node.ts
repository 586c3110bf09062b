/**
 * Import this module first. On an unsupported Node.js version it throws a clear error, before other code can
 * fail with a confusing one.
 */
const oldestNode = 24;

if (Number.parseInt(process.versions.node, 10) < oldestNode)
  throw new Error(
    `raft-lab needs Node ${oldestNode} or newer, but this is ${process.version}. Run your tests with "npm test" or "npx jest", which use the Node installed with raft-lab, or use a newer Node.`,
  );

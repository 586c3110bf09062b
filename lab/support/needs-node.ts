/**
 * Import this module first. On an unsupported Node.js version it throws a clear error, before other code can
 * fail with a confusing one. The version is that of `engines` in package.json.
 *
 * Node parses every imported module before it runs this one, so the library must use no syntax that Node 20 rejects.
 */
const oldestNode = 26;

if (Number.parseInt(process.versions.node, 10) < oldestNode)
  throw new Error(
    `raft-lab needs Node ${oldestNode} or newer, but this is ${process.version}. Update Node, or prefix your test command with "npx raft-lab-exec", as in "npx raft-lab-exec npm test", which runs it on Node ${oldestNode}.`,
  );

/**
 * Import this module first. On an unsupported Node.js version it throws a clear error, before other code can
 * fail with a confusing one. The versions are the `engines` of package.json.
 */
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
const isSupported = (major === 20 && minor >= 19) || (major === 22 && minor >= 12) || major > 22;

if (!isSupported)
  throw new Error(
    `raft-lab needs Node 20.19, 22.12 or newer, but this is ${process.version}. Update Node, or prefix your test command with "npx raft-lab-exec", as in "npx raft-lab-exec npm test", which runs it on Node 24.`,
  );

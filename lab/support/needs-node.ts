/** Imported first: tells a Node that is too old for the lab, before something else fails there for no clear reason. */
const oldestNode = 24;

if (Number.parseInt(process.versions.node, 10) < oldestNode)
  throw new Error(
    `raft-lab needs Node ${oldestNode} or newer, and this is ${process.version}. One was installed with it, which "npm test" and "npx jest" use: start your tests so, or use a newer Node.`,
  );

/** The Node.js versions with which the installed packages are tested. */
import { nodeOf } from './node-of.ts';

export type NodeVersion = ReturnType<typeof nodeOf>;

export const pinnedNode: NodeVersion = { name: 'the pinned Node', node: process.execPath };
/** Newest first. */
export const nodes = [pinnedNode, ...[22, 20].map(nodeOf)];

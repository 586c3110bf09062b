/**
 * The Node.js versions with which the installed packages are tested, newest first: the pinned one, 22 in the nightly
 * run, and 20.
 */
import { isNightly } from '../../support/testing/nightly.ts';
import { nodeOf } from './node-of.ts';

export const nodes = [
  { name: 'the pinned Node', node: process.execPath },
  ...(isNightly ? [22, 20] : [20]).map(nodeOf),
];

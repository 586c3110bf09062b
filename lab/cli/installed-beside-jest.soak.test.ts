/** The package beside each version of Jest. */
import { pinnedNode } from './testdata/nodes.ts';
import { testBesideJest } from './testdata/installed-beside-jest-tests.ts';

testBesideJest([28, 29, 30], pinnedNode);

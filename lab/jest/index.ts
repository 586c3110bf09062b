/** The API of `raft-lab/testkit`, with Jest matchers and with support for Jest's test names and timeouts. */
import '../support/needs-node.ts';
import { expect } from '@jest/globals';
import { matchers } from '../testkit/matchers.ts';
import { watchJestTimeouts } from '../testkit/running-test.ts';
import './matcher-types.ts';

expect.extend(matchers);
watchJestTimeouts();

export * from '../testkit/index.ts';

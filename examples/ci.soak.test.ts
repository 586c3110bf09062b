/** The examples for Jest. In CI, examples/ci covers its ES modules, and `lab/cli/installed.system.test.ts` ts-jest. */
import { describeRunners } from './testing/ci-tests.ts';

describeRunners(['jest-esm', 'ts-jest']);

/** Each ready-made scenario on real processes. CI runs them all in the simulator. */
import { scenarios } from './index.ts';
import { testScenarios } from './testdata/real-clusters-tests.ts';

testScenarios(Object.values(scenarios).slice(1));

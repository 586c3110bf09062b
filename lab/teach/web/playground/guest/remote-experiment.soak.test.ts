/**
 * Random actions on the solution of every step.
 * @background
 */
import { readSteps } from '../../../tutorial/steps.ts';
import { testRandomActions } from './testdata/remote-experiment-tests.ts';

testRandomActions(
  (await readSteps()).map(({ id }) => id),
  4,
);

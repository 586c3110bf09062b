/**
 * Grades student submissions that try to harm the grader, together with correct submissions.
 * @exclusive
 */
import { describeHostileClass } from './testing/hostile-tests.ts';
import { runsAll } from '../../lab/support/testing/sampled.ts';

/**
 * The submissions that take minutes to grade. In CI, the tests of the cluster and of runs cover what stops
 * them.
 */
const slowAttackers = [
  'disk-filler',
  'endless-build',
  'fork-bomb',
  'log-flooder',
  'memory-hog',
  'network-prober',
  'shared-file',
];

describeHostileClass(runsAll ? [] : slowAttackers);

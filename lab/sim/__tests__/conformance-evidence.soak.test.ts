/**
 * Every test case against each node that does nothing useful.
 * @background
 */
import { casesWithoutCrashPoints } from '../../conformance/cases/all-cases.ts';
import { describeUselessNodes } from '../testdata/conformance-evidence-tests.ts';

describeUselessNodes(casesWithoutCrashPoints);

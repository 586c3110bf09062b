/** @background Every test case against each node that does nothing useful. */
import { casesWithoutCrashPoints } from '../conformance/cases/all-cases.ts';
import { describeUselessNodes } from './testdata/conformance-evidence-tests.ts';

describeUselessNodes(casesWithoutCrashPoints);

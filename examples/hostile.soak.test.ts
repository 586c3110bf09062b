/** @exclusive Grades the whole hostile class, with each way to exhaust a resource. */
import { describeHostileClass } from './testing/hostile-tests.ts';

describeHostileClass([]);

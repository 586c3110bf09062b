/**
 * Grades the whole hostile class, with each way to exhaust a resource.
 * @exclusive
 */
import { describeHostileClass } from './testing/hostile-tests.ts';

describeHostileClass([]);

/**
 * Runs `make jepsen` as a non-root user, with every kind of fault.
 * @exclusive
 */
import { testInProcesses } from './testdata/ordinary-user-jepsen-tests.ts';

testInProcesses('TIME=40');

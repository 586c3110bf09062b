/**
 * Runs the conformance suite in virtual time on a simulated overloaded machine, which delays the lab's
 * timers, the network and the disk.
 */
import { testOverload } from '../testdata/conformance-overload-tests.ts';
import { seeds } from '../../support/testing/sampled.ts';

testOverload(seeds([1], 20));

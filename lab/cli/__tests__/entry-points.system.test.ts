/**
 * A node gets the same verdict through every entry point, and every printed replay command gives it again. The
 * commands run outside the nodes' folders, so one that lost its node would test the reference node, and pass.
 */
import { testEntryPoints } from '../testdata/entry-points-tests.ts';

testEntryPoints((name, sampled) => sampled.includes(name));

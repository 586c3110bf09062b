/** Every entry point with every kind of node. */
import { testEntryPoints } from '../testdata/entry-points-tests.ts';

testEntryPoints((name, sampled) => !sampled.includes(name));

/** Follows every page, with its real clusters, graded classes and course code. Needs Go and etcd. */
import { testCommands } from './testing/shell-tests.ts';
import { walkthroughs } from './testing/walkthroughs.ts';

testCommands(walkthroughs(() => true));

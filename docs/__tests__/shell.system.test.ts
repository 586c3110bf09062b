/**
 * Runs the commands in the docs as a reader would, in a copy of the checkout. Each command runs to
 * its end, and must give the result that its page describes.
 */
import { testCommands } from './testing/shell-tests.ts';
import { walkthroughs } from './testing/walkthroughs.ts';
import { runsAll } from '../../lab/support/testing/sampled.ts';

const firstPages = /^(?:\.\.\/README|start\/|teach\/(?:README|hand-out))/;
/**
 * Commands that start real nodes, shrink a run, build course code or grade a class.
 */
const slow = /^make |raft-lab test | --cmd | --stage search |~\/(?!course|raft-lab)| grade (?!.*--list)/;

testCommands(walkthroughs((command, page) => runsAll || (firstPages.test(page) && !slow.test(command))));

/**
 * Runs the quick commands in the docs as a reader would, in a copy of the checkout. Each command runs to
 * its end, and must give the result that its page describes.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { home, testCommands } from './testing/shell-tests.ts';
import { runElsewhere, walkthroughs } from './testing/walkthroughs.ts';

const firstPages = /^(?:\.\.\/README|start\/|teach\/(?:README|hand-out))/;
/** These start real nodes, shrink a run, build course code or grade a class. `shell.soak.test.ts` runs them. */
const slow = /^make |raft-lab test | --cmd | --stage search |~\/(?!course|raft-lab)| grade (?!.*--list)/;

testCommands(walkthroughs((command, page) => firstPages.test(page) && !slow.test(command)));

test('the test files that cover the skipped commands exist', () => {
  for (const file of Object.keys(runElsewhere))
    expect([file, existsSync(join(home, file))]).toEqual([file, true]);
});

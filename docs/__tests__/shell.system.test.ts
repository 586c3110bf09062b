/**
 * Runs the shell commands in the docs as a reader would, in a copy of the checkout. Each command runs to
 * its end, and must give the result that its page describes.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { home, runElsewhere, isQuick, distinct, isInReadme, testCommands } from './testing/shell-tests.ts';

testCommands(
  distinct.filter(isInReadme).map((block) => ({ ...block, commands: block.commands.filter(isQuick) })),
);

test('the test files that cover the skipped commands exist', () => {
  for (const file of Object.keys(runElsewhere))
    expect([file, existsSync(join(home, file))]).toEqual([file, true]);
});

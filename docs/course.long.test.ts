/**
 * Each lab assignment of the course shows the output of `raft-lab drill` for an example bug. Checks that the
 * command really prints that output.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { matches, stepsIn } from './testing/console.ts';
import { fencesIn } from './testing/markdown.ts';

const directory = mkdtempSync(join(tmpdir(), 'raft-lab-course-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const steps = readdirSync(join(import.meta.dirname, 'course'))
  .flatMap((page) => fencesIn(`course/${page}`))
  .filter(({ language, marks }) => language === 'console' && marks.includes('lab'))
  .flatMap(({ file, text }) => stepsIn(text).map((step) => ({ file, ...step })));

test('each of the six labs shows an example bug', () => expect(steps).toHaveLength(6));

test.each(steps)('$file: $command', ({ command, output }) => {
  const [program, ...args] = command.split(' ');
  // The course assumes that the reader is in the node's folder, inside the checkout.
  expect(program).toBe('../raft-lab');
  const lab = join(import.meta.dirname, '../raft-lab');
  const { stdout } = spawnSync(lab, [...args, '--cluster', 'process'], {
    cwd: directory,
    encoding: 'utf8',
  });
  const printedLines = stdout.split('\n').map((line) => line.trim());
  for (const shown of output.split('\n').map((line) => line.trim()))
    expect(printedLines).toContainEqual(expect.stringMatching(matches(shown)));
});

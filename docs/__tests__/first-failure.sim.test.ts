/** Runs the mutants of "Your first failure" in virtual time, and compares their output with the page. */
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../../lab/cli/testdata/command-line.ts';
import { stepsIn } from './testing/console.ts';
import { firstMismatch } from './testing/excerpt.ts';
import { fencesIn } from './testing/markdown.ts';
import { sampled } from '../../lab/support/testing/sampled.ts';

const transcripts = fencesIn('start/first-failure.md')
  .filter(({ language }) => language === 'console')
  .flatMap(({ text }) => stepsIn(text))
  .filter(({ output }) => output !== '');

// The search shrinks its failure, which takes long.
test.each(sampled(transcripts, ({ command }) => !command.includes('--stage search')))(
  '$command',
  async ({ command, output }) => {
    const { exitCode, stdout } = await raftLab(command.split(' ').slice(1), await folder());
    const mismatch = firstMismatch(output, stdout);
    if (mismatch !== undefined) throw new Error(`The output lacks the line "${mismatch}":\n${stdout}`);
    expect(exitCode).toBe(1);
  },
);

/** Runs the mutants of "Your first failure" in virtual time, and compares their output with the page. */
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../../../lab/cli/testdata/command-line.ts';
import { stepsIn } from './console.ts';
import { firstMismatch } from './excerpt.ts';
import { fencesIn } from './markdown.ts';

const transcripts = fencesIn('start/first-failure.md')
  .filter(({ language }) => language === 'console')
  .flatMap(({ text }) => stepsIn(text))
  .filter(({ output }) => output !== '');

export function testTranscripts(isSelected: (command: string) => boolean): void {
  test.each(transcripts.filter(({ command }) => isSelected(command)))(
    '$command',
    async ({ command, output }) => {
      const { exitCode, stdout } = await raftLab(command.split(' ').slice(1), await folder());
      const mismatch = firstMismatch(output, stdout);
      if (mismatch !== undefined) throw new Error(`The output lacks the line "${mismatch}":\n${stdout}`);
      expect(exitCode).toBe(1);
    },
  );
}

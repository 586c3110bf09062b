import { expect, test } from '@jest/globals';
import { labCommand } from '../support/lab-command.ts';
import { expectGolden } from '../support/testing/golden.ts';
import { commands } from './commands.ts';
import { buildProgram } from './program.ts';
import { raftLab } from './testdata/command-line.ts';

const golden = (name: string) => new URL(`testdata/help/${name}.golden.txt`, import.meta.url);

test('--help lists the commands and the exit codes', async () => {
  const { exitCode, stdout } = await raftLab(['--help']);
  expectGolden(stdout, golden('raft-lab'));
  expect(exitCode).toBe(0);
});

test.each(commands.map(({ name }) => name))(
  'the help of %s fits 80 columns, and its examples use only documented flags',
  async (command) => {
    let stdout = '';
    (await buildProgram([command], () => undefined)).commands
      .find((each) => each.name() === command)
      ?.configureOutput({
        writeOut: (text) => (stdout += text.replaceAll(labCommand, 'raft-lab')),
        getOutHelpWidth: () => 80,
      })
      .outputHelp();
    expectGolden(stdout, golden(command));
    expect(stdout.split('\n').filter((line) => line.length > 80)).toEqual([]);
    expect(stdout).not.toMatch(/default: *[[{"/]|default: *false/);
    const [options = '', examples = ''] = stdout.split('\nExamples:\n');
    expect(examples).toContain(`    raft-lab ${command}`);
    // Flags inside quotes are meant for another program, such as sbatch, so they are not checked.
    const used = new Set(examples.replaceAll(/'[^'\n]*'/g, '').match(/--[a-z-]+/g));
    expect([...used].filter((flag) => !options.includes(`${flag} `))).toEqual([]);
  },
);

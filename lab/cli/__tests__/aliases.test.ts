/** Renamed flags, commands and make targets keep working under their former names, which the help does not show. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { everyCommand } from '../commands.ts';
import { raftLab } from '../testdata/command-line.ts';

async function commandNamed(name: string) {
  const command = (await everyCommand()).commands.find((candidate) => candidate.name() === name);
  if (command === undefined) throw new Error(`no command ${name}`);
  return command;
}

async function parse(name: string, args: string[]) {
  const command = await commandNamed(name);
  expect(command.parseOptions(args)).toEqual({ operands: [], unknown: [] });
  return command.opts();
}

test.each([
  ...['test', 'replay', 'play', 'doctor', 'rules', 'shrink', 'again'].map((name) => ({
    name,
    oldFlag: '--speaks',
    flag: '--adapter',
    value: 'etcd',
  })),
  { name: 'rules', oldFlag: '--for', flag: '--fuzz', value: '5m' },
  { name: 'shrink', oldFlag: '--for', flag: '--time-limit', value: '5m' },
])('$name $oldFlag is a hidden alias of $flag', async ({ name, oldFlag, flag, value }) => {
  const options = await parse(name, [flag, value]);
  expect(options).not.toEqual(await parse(name, []));
  expect(await parse(name, [oldFlag, value])).toEqual(options);
  const help = (await commandNamed(name)).helpInformation();
  expect(help).toContain(`${flag} `);
  expect(help).not.toContain(`${oldFlag} `);
});

test('again is hidden from the help', async () => {
  const { stdout } = await raftLab(['--help']);
  expect(stdout).toMatch(/^ {2}replay /m);
  expect(stdout).not.toMatch(/^ {2}again /m);
});

const make = (...args: string[]) =>
  execFileSync('make', ['--silent', ...args], {
    cwd: join(import.meta.dirname, '../../..'),
    encoding: 'utf8',
  });

test.each([
  ['right-nodes', 'correct-nodes'],
  ['bench-small-tests', 'bench-reproducers'],
])('make %s is a hidden alias of make %s', (oldTarget, target) => {
  const recipe = make('--dry-run', target, 'ROUNDS=2');
  expect(recipe).toContain('.ts');
  expect(make('--dry-run', oldTarget, 'ROUNDS=2')).toBe(recipe);
  const help = make('help', 'ALL=1') + make('bench');
  expect(help).toContain(target.replace('bench-', ''));
  expect(help).not.toContain(oldTarget.replace('bench-', ''));
});

/** Checks that the docs show only commands, options and make targets that exist. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { CommanderError } from 'commander';
import { commands, everyCommand } from '../../lab/cli/commands.ts';
import { buildProgram } from '../../lab/cli/program.ts';
import { messageOf } from '../../lab/support/lab-error.ts';
import { labRoot } from '../../lab/support/lab-root.ts';
import { commandsIn, everyPage, fencesIn, inlineCodeIn, readPage } from './testing/markdown.ts';
import { runElsewhere } from './testing/walkthroughs.ts';

const program = await everyCommand();
const names = commands.map(({ name }) => name);

/** The changelog and the upgrade steps describe earlier versions, and the checker has its own command line. */
const pages = everyPage().filter((page) => !/^\.\.\/(?:CHANGELOG|checker\/)|^project\/upgrading/.test(page));

const fenced = pages
  .flatMap(fencesIn)
  .filter(({ language }) => ['sh', 'console', 'yaml'].includes(language))
  .flatMap((fence) =>
    commandsIn(fence)
      .filter((line) => fence.language !== 'console' || line.startsWith('$ '))
      .map((code) => ({ page: fence.file, code })),
  );
const inline = pages.flatMap((page) => inlineCodeIn(readPage(page)).map((code) => ({ page, code })));

const startsWithCommand = (code: string): boolean => names.includes(code.split(' ')[0] ?? '');

/** Returns the commands of the lab in a line, with their flags. Prose and the Action omit the program's name. */
function callsIn(code: string): { name: string; flags: string[] }[] {
  const bare = code.replace(/^run: /, '').replaceAll(/'[^']*'|"[^"]*"/g, 'x');
  const line = startsWithCommand(bare) ? `raft-lab ${bare}` : bare;
  return [...line.matchAll(/(?:^|\/|npx )raft-lab ([a-z]+)([^|;&>]*)/g)].map(([, name = '', rest = '']) => ({
    name,
    flags: rest.match(/(?<= )--[a-z-]+/g) ?? [],
  }));
}

const calls = [...fenced, ...inline].flatMap(({ page, code }) =>
  callsIn(code).map((call) => ({ page, ...call })),
);

function hasFlag(name: string, flag: string): boolean {
  const command = program.commands.find((each) => each.name() === name);
  return (
    command
      ?.createHelp()
      .visibleOptions(command)
      .some(({ long }) => long === flag) === true
  );
}

test('code blocks call raft-lab by its path', () => {
  // A bare `raft-lab` would fail for most readers: it is on the PATH only if they followed the hint that
  // `make install` prints. The section Teach puts it there, because its commands run outside the clone.
  const inClone = fenced.filter(({ page }) => !/^(?:zh\/)?teach\//.test(page));
  expect(inClone.filter(({ code }) => /^(?:\$ )?raft-lab /.test(code))).toEqual([]);
});

test('the pages show every command, and no other', () => {
  expect(calls.filter(({ name }) => !names.includes(name))).toEqual([]);
  expect(new Set(calls.map(({ name }) => name))).toEqual(new Set(names));
});

test("every flag is in its command's help", () => {
  expect(calls.filter(({ name, flags }) => !flags.every((flag) => hasFlag(name, flag)))).toEqual([]);
});

/** Returns the arguments of each call of the lab in a line of shell. A variable stands for the number 1. */
function argumentsIn(line: string): string[][] {
  const found = line.matchAll(
    /(?:^(?:\$ |(?:- )?run: )?|&& )(?:\w+=\S+ )*(?:\S*\/|npx )raft-lab ((?:'[^']*'|"[^"]*"|[^|;&>])*)/g,
  );
  return Array.from(found, ([, rest = '']) =>
    (rest.replaceAll(/\$\{\{.*?\}\}|\$\w+/g, '1').match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? []).map((word) =>
      word.replaceAll(/['"]/g, ''),
    ),
  );
}

/** Parses the arguments as the lab does, without running the command. */
async function usageError(args: readonly string[]): Promise<string | undefined> {
  const parser = await buildProgram(args, () => undefined);
  const ignore = (): void => undefined;
  const subcommands = parser.commands.flatMap((command) => [command, ...command.commands]);
  for (const command of subcommands) command.action(ignore);
  for (const command of [parser, ...subcommands])
    command.configureOutput({ writeOut: ignore, writeErr: ignore });
  return parser.parseAsync(args, { from: 'user' }).then(
    () => undefined,
    (error: unknown) =>
      error instanceof CommanderError && error.exitCode === 0 ? undefined : messageOf(error),
  );
}

test('the command line accepts every call in a code block', async () => {
  const shown = fenced.flatMap(({ page, code }) => argumentsIn(code).map((args) => ({ page, args })));
  expect(shown.length).toBeGreaterThan(100);
  const parsed = await Promise.all(
    shown.map(async (call) => ({ ...call, error: await usageError(call.args) })),
  );
  expect(parsed.filter(({ error }) => error !== undefined)).toEqual([]);
});

test.each(['test --nemesis gremlins', 'test --nodes 0', 'replay', 'serve a b'])(
  'a call like "%s" would be noticed',
  async (call) => {
    const [args = ['--help']] = argumentsIn(`$ ./raft-lab ${call}`);
    expect(await usageError(args)).toBeDefined();
  },
);

test('every make target exists', () => {
  const makefile = readPage('../Makefile') + readPage('../bench/targets.mk');
  const targets = [...fenced, ...inline].flatMap(
    ({ code }) => /^(?:\$ )?make ([a-z-]+)/.exec(code.replace('bench NAME=', 'bench-'))?.[1] ?? [],
  );
  expect(targets).toContain('jepsen');
  expect(
    targets.filter((target) => !new RegExp(`^(?:[\\w-]+ )*${target}(?: [\\w-]+)*:`, 'm').test(makefile)),
  ).toEqual([]);
});

test('the files that run the commands which the shell tests skip exist', () => {
  expect(Object.keys(runElsewhere).filter((file) => !existsSync(join(labRoot, file)))).toEqual([]);
});

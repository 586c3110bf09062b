/** Checks that every command, option and make target shown in the docs exists. */
import { spawnSync } from 'node:child_process';
import { globSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { commandsIn, fencesIn } from './testing/markdown.ts';

const home = join(import.meta.dirname, '..');
const pages = [
  ...readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' }),
  ...['../README.md', '../CONTRIBUTING.md'],
  ...globSync('../examples/**/*.md', {
    cwd: import.meta.dirname,
    exclude: (path) => path.includes('node_modules'),
  }),
].filter((file) => file.endsWith('.md'));

const lines = pages
  .flatMap(fencesIn)
  .filter(({ language }) => ['sh', 'console'].includes(language))
  .flatMap(commandsIn);
const unique = (items: readonly string[]): string[] => [...new Set(items)].toSorted();

test('commands call raft-lab by its path', () => {
  // A bare `raft-lab` would fail for most readers: it is on the PATH only if they followed the hint that
  // `make install` prints.
  expect(lines.filter((line) => /^(?:\$ )?raft-lab /.test(line))).toEqual([]);
});

const calls = lines.flatMap((line) => [...line.matchAll(/(?:^|[\s/])raft-lab (?=[a-z-])([^|;&>]*)/g)]);
const flags = unique(
  calls.flatMap(([, call = '']) => {
    const [command = '', ...args] = call.replaceAll(/'[^']*'|"[^"]*"/g, 'x').split(/\s+/);
    return [command, ...args.filter((arg) => /^--[a-z]/.test(arg)).map((arg) => `${command} ${arg}`)];
  }),
).filter((flag) => !flag.startsWith('-'));

const helps = new Map<string, string>();
function helpOf(command: string): string {
  const cached = helps.get(command);
  if (cached !== undefined) return cached;
  const { stdout, status } = spawnSync(join(home, 'raft-lab'), [command, '--help'], { encoding: 'utf8' });
  const help = status === 0 ? stdout : '';
  helps.set(command, help);
  return help;
}

test.each(flags)('raft-lab %s', (flag) => {
  const [command = '', option = command] = flag.split(' ');
  expect(helpOf(command)).toMatch(new RegExp(`(?:^|[\\s,])${option.replace(/=.*/, '')}(?![\\w-])`, 'm'));
});

const targets = unique(lines.flatMap((line) => /^make ([a-z-]+)/.exec(line)?.[1] ?? []));
const makefile = readFileSync(join(home, 'Makefile'), 'utf8');

test.each(targets)('make %s', (target) => {
  expect(makefile).toMatch(new RegExp(`^${target}:`, 'm'));
});

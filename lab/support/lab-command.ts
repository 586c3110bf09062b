import { basename, dirname } from 'node:path';
import { shellWord } from './shell-word.ts';
import { placeholder, redactArguments } from './secrets.ts';

/**
 * Whether this process is a program of the lab that was not started from `node_modules/.bin`. That folder is on
 * the PATH only under `npx` and npm scripts, so users of the package and its testkit need the prefix `npx`.
 */
function isOnPath(program = ''): boolean {
  return (
    !/[\\/]node_modules[\\/]\.bin[\\/]/.test(program) &&
    (basename(program) === 'raft-lab' || program.startsWith(dirname(import.meta.dirname)))
  );
}

const findCommand = (): string =>
  process.env.RAFT_LAB_COMMAND ?? (isOnPath(process.argv[1]) ? 'raft-lab' : 'npx raft-lab');

/** The command by which the user starts the lab, so that printed commands can be copied and run. A browser has no process. */
export const labCommand = 'process' in globalThis ? findCommand() : 'raft-lab';

/** Returns the command that replays a stored run or a reproducer file. */
export function replayCommand(path: string): string {
  return `${labCommand} replay ${shellWord(path)}`;
}

/** Returns the command line that the user typed, with `flags` added and `--cluster` removed. */
export function commandLineWith(flags: Readonly<Record<string, string>>): string {
  const typed = redactArguments([labCommand, ...process.argv.slice(2)], placeholder)
    .slice(1)
    .filter((word, index, words) => !/^--cluster\b/.test(word) && words[index - 1] !== '--cluster');
  const added = Object.entries(flags).filter(([name]) => !typed.some((word) => word.split('=')[0] === name));
  return [labCommand, ...typed.map(shellWord), ...added.flatMap(([name, value]) => flag(name, value))].join(
    ' ',
  );
}

/** Returns a flag and its shell-quoted value, or an empty array if the value is undefined. */
export function flag(name: string, value: string | undefined): string[] {
  return value === undefined ? [] : [name, shellWord(value)];
}

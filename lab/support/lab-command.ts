import { shellWord } from './shell-word.ts';

/**
 * Whether the lab was started from `node_modules/.bin`. That folder is on the PATH only under `npx` and npm
 * scripts, so printed commands then need the prefix `npx`.
 */
const isPackageBin = /[\\/]node_modules[\\/]\.bin[\\/]/.test(process.argv[1] ?? '');

/** The command by which the user started the lab, so that printed commands can be copied and run. */
export const labCommand = process.env.RAFT_LAB_COMMAND ?? (isPackageBin ? 'npx raft-lab' : 'raft-lab');

/** Returns the command that replays a stored run or a reproducer file. */
export function replayCommand(path: string): string {
  return `${labCommand} replay ${shellWord(path)}`;
}

/** Returns the command line that the user typed, with `flags` added and `--cluster` removed. */
export function commandLineWith(flags: Readonly<Record<string, string>>): string {
  const typed = process.argv
    .slice(2)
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

/** Returns the flags that select the node under test. */
export function nodeFlags({
  cmd,
  image,
  mutant,
  variant,
  adapter,
  course,
  hint,
}: Readonly<Partial<Record<'image' | 'mutant' | 'variant' | 'course' | 'hint', string | undefined>>> & {
  readonly cmd?: string | readonly string[] | undefined;
  readonly adapter?: unknown;
}): string[] {
  return [
    ...flag('--course', course),
    ...flag('--hint', hint),
    ...flag('--cmd', typeof cmd === 'object' ? cmd.map(shellWord).join(' ') : cmd),
    ...flag('--image', image),
    ...flag('--mutant', mutant),
    ...flag('--variant', variant),
    ...flag('--adapter', typeof adapter === 'string' ? adapter : undefined),
  ];
}

import { shellWord } from './shell-word.ts';

/** npm puts the programs of a project's packages here, and only `npx` and npm's scripts find them. */
const isOfPackage = /[\\/]node_modules[\\/]\.bin[\\/]/.test(process.argv[1] ?? '');

/** The lab's name as the user typed it, so that proposed commands work as they stand. */
export const labCommand = process.env.RAFT_LAB_COMMAND ?? (isOfPackage ? 'npx raft-lab' : 'raft-lab');

/** The command that shows a stored run again. */
export function replayCommand(runDirectory: string): string {
  return `${labCommand} replay ${shellWord(runDirectory)}`;
}

/** The command that plays a small test. */
export function againCommand(file: string): string {
  return `${labCommand} again ${shellWord(file)}`;
}

/** The command that was typed, with these flags as well, and without `--cluster`. */
export function typedWith(flags: Readonly<Record<string, string>>): string {
  const typed = process.argv
    .slice(2)
    .filter((word, index, words) => !/^--cluster\b/.test(word) && words[index - 1] !== '--cluster');
  const added = Object.entries(flags).filter(([name]) => !typed.some((word) => word.split('=')[0] === name));
  return [labCommand, ...typed.map(shellWord), ...added.flatMap(([name, value]) => flag(name, value))].join(
    ' ',
  );
}

/** A flag as it is typed into a shell; nothing if it has no value. */
export function flag(name: string, value: string | undefined): string[] {
  return value === undefined ? [] : [name, shellWord(value)];
}

/** The flags that name the node under test. */
export function nodeFlags({
  cmd,
  image,
  mutant,
  speaks,
  course,
  hint,
}: Readonly<Partial<Record<'image' | 'mutant' | 'course' | 'hint', string | undefined>>> & {
  readonly cmd?: string | readonly string[] | undefined;
  readonly speaks?: unknown;
}): string[] {
  return [
    ...flag('--course', course),
    ...flag('--hint', hint),
    ...flag('--cmd', typeof cmd === 'object' ? cmd.map(shellWord).join(' ') : cmd),
    ...flag('--image', image),
    ...flag('--mutant', mutant),
    ...flag('--speaks', typeof speaks === 'string' ? speaks : undefined),
  ];
}

/** Builds the command line of a YAML adapter's node. */
import { existsSync, statSync } from 'node:fs';
import { isAbsolute, join, normalize } from 'node:path';
import type { Launch } from '../adapter.ts';
import { fill, fillArguments, type Scope } from './scope.ts';
import { substitute, wordsOf } from './template.ts';

export function launchOf(scope: Scope): Launch {
  const { command, arguments: own = '', env = {}, files, startsInData } = scope.store;
  const line = command ?? own;
  const placesJoin = JSON.stringify([line, env, files]).includes('{join}');
  // The command's first word is the node's program, to which the lab appends these arguments.
  const words = fillArguments(placesJoin ? line : `${line} {join}`, scope).slice(
    command === undefined ? 0 : 1,
  );
  const generated = Object.keys(filesOf(scope));
  const here = fill('{here}', scope);
  return {
    arguments: words.map((word) => withAbsolutePath(word, scope.store.folder, here, generated)),
    environment: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, fill(value, scope)])),
    startsInData: startsInData ?? true,
  };
}

export function filesOf(scope: Scope): Record<string, string> {
  return Object.fromEntries(
    Object.entries(scope.store.files).map(([path, text]) => [
      normalize(fill(path, scope)),
      fill(text, scope),
    ]),
  );
}

/**
 * Makes an argument that names a file in `folder` work from the data directory. A bare word may be a subcommand, and
 * a directory may be where the store writes, so those stay as they are.
 * @param seenAt the path at which the node sees `folder`
 * @param generated the files in the data directory, which take precedence
 */
export function withAbsolutePath(
  word: string,
  folder: string,
  seenAt: string,
  generated: readonly string[] = [],
): string {
  const [, flag = '', path = ''] = /^(-[^=]*=)?(.*)$/s.exec(word) ?? [];
  if (!/[./]/.test(path) || isAbsolute(path) || generated.includes(normalize(path))) return word;
  const file = join(folder, path);
  return existsSync(file) && statSync(file).isFile() ? `${flag}${join(seenAt, path)}` : word;
}

/** Splits a command that belongs to no node, so that its only placeholder is `{here}`. */
export function fixedArgv(command: string, here: string): readonly [string, ...string[]] {
  const [program = '', ...rest] = wordsOf(command).map(({ text }) => substitute(text, () => here));
  return [program, ...rest];
}

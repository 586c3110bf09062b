/**
 * Finds the files that a change affects. Jest's `--onlyChanged` follows only imports, but many tests start a program
 * or read a fixture. So here, a script depends on every file and folder whose path it has in a string.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const affectsAll = /^(?:package(?:-lock)?\.json|jest\.config\.mjs|tools\/test\/(?!.*\.test\.ts))/;
const isScript = (file: string): boolean => /\.[cm]?[jt]s$|^raft-lab$/.test(file);
const packageFolders = { 'porcupine-ts': 'checker', '@raft-lab/': '', 'raft-lab': 'lab' };

function git(command: string, ...args: readonly string[]): string[] {
  return execFileSync('git', [command, '-z', ...args], { encoding: 'utf8' })
    .split('\0')
    .slice(0, -1);
}

export function changedFiles(since: string): string[] {
  return [
    ...git('diff', '--name-only', '--no-renames', since, '--'),
    ...git('ls-files', '--others', '--exclude-standard'),
  ];
}

/** Returns the text of each script in the working tree. */
export function readScripts(): Map<string, string> {
  const files = git('ls-files', '--cached', '--others', '--exclude-standard');
  return new Map(
    files
      .filter((file) => isScript(file) && existsSync(file))
      .map((file) => [file, readFileSync(file, 'utf8')]),
  );
}

export function affectedBy(changed: readonly string[], scripts: ReadonlyMap<string, string>): Set<string> {
  if (changed.some((file) => affectsAll.test(file))) return new Set(scripts.keys());
  const edges = [...scripts].flatMap(([user, text]) => pathsIn(user, text).map((path) => ({ user, path })));
  const usersOf = Map.groupBy(edges, ({ path }) => path);
  const affected = new Set(changed.flatMap((file) => (file.endsWith('.test.ts') ? file : withFolders(file))));
  // A set's iteration includes what is added meanwhile.
  for (const path of affected) for (const { user } of usersOf.get(path) ?? []) affected.add(user);
  return affected;
}

/** Leaves out the top folder, except for pages and examples, because words such as "node" are in many strings. */
function withFolders(file: string): string[] {
  const parts = file.split('/');
  const paths = parts.map((_, at) => parts.slice(0, at + 1).join('/'));
  return [file, ...paths.slice(/^(?:docs|examples)\//.test(file) ? 0 : 1)];
}

function pathsIn(script: string, text: string): string[] {
  const code = text.replaceAll(/^\s*(?:import type |\/\/|\/?\*).*/gm, '');
  const packages = [...code.matchAll(/(?:from |import\(|resolve\()'([^.'][^']*)'/g)].flatMap(
    ([, name = '']) =>
      Object.entries(packageFolders)
        .filter(([prefix]) => name.startsWith(prefix))
        .flatMap(([prefix, folder]) =>
          ['', 'index.ts'].map((file) => join(name.replace(prefix, folder), file)),
        ),
  );
  // A path may follow a variable, and `siblingModule` adds the extension.
  const words = [...code.matchAll(/(?:['"`]|(?:\}|\$\w+)\/)([\w./-]*\w)\/?(?=['"`\s$*])/g)].map(
    ([, word = '']) => word,
  );
  const beside = words.map((word) => join(dirname(script), word));
  const programs = code.includes('siblingModule(') ? beside.map((path) => `${path}.ts`) : [];
  // Only tests start the lab by its name. The lab itself has that name in many messages.
  const isTest = /\.test\.ts$|\/test(?:data|ing)\//.test(script);
  const fromRoot = words.map((word) => join(word)).filter((path) => isTest || path.includes('/'));
  // The tests of pages and examples read them in many ways.
  const subject =
    isTest && /^(?:docs|examples)\//.test(script) ? [dirname(script).replace('/__tests__', '')] : [];
  return [...packages, ...beside, ...programs, ...fromRoot, ...subject];
}

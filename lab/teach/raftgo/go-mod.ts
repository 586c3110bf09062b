/** Reads, merges and prunes the files `go.mod` and `go.work`. */
import { readFile } from 'node:fs/promises';
import { dirname, join, relative, resolve, sep } from 'node:path';

export interface ModuleFiles {
  readonly 'go.mod': string;
  readonly 'go.sum': string;
}

export interface GoModule extends ModuleFiles {
  readonly root: string;
  readonly module: string;
}

export const isWithin = (folder: string, path: string): boolean =>
  relative(folder, path).split(sep)[0] !== '..';

const textOf = (folder: string, name: string): Promise<string> =>
  readFile(join(folder, name), 'utf8').catch(() => '');

const comments = /\/\/.*/g;
const directivePattern = (keyword: string): RegExp =>
  new RegExp(String.raw`^\s*${keyword}(?:\s*\(([^)]*)\)|[ \t]+(.*))`, 'gm');

/** Returns the words of each directive with this keyword, whether it has a line of its own or is in a block. */
function directives(text: string, keyword: string): string[][] {
  return [...text.replaceAll(comments, '').matchAll(directivePattern(keyword))]
    .flatMap(([, block, line = '']) => (block ?? line).split('\n'))
    .map((line) => [...line.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word))
    .filter((words) => words.length > 0);
}

export async function readModule(root: string): Promise<GoModule | undefined> {
  const goMod = await textOf(root, 'go.mod');
  const module = directives(goMod, 'module')[0]?.[0];
  if (module === undefined) return undefined;
  return { root, module, 'go.mod': goMod, 'go.sum': await textOf(root, 'go.sum') };
}

/** Returns the modules of the nearest `go.work` in or above `folder`. Nothing outside `top` is read. */
export async function readWorkspace(folder: string, top: string): Promise<GoModule[]> {
  const text = await textOf(folder, 'go.work');
  if (text === '')
    return folder === top || folder === dirname(folder) ? [] : readWorkspace(dirname(folder), top);
  const replacements = directives(text, 'replace').filter((words) => words.at(-1)?.startsWith('.') === true);
  const roots = [...directives(text, 'use'), ...replacements]
    .map((words) => resolve(folder, words.at(-1) ?? ''))
    .filter((root) => isWithin(top, root));
  const sums = await textOf(folder, 'go.work.sum');
  const modules = await Promise.all([...new Set(roots)].map(readModule));
  return modules.flatMap((each) => (each ? { ...each, 'go.sum': `${each['go.sum']}\n${sums}` } : []));
}

const byVersion = (a = '', b = ''): number => a.localeCompare(b, 'en', { numeric: true });

/**
 * Adds the dependencies of `others` to `base`, and the latest version of Go. Nothing else is taken, so no module can
 * be replaced.
 * @param included modules whose packages have become part of `base`
 */
export function mergeModules(
  base: ModuleFiles,
  others: readonly ModuleFiles[],
  included: readonly GoModule[],
): ModuleFiles {
  const all = [base, ...others];
  const versions = all.flatMap((files) => directives(files['go.mod'], 'go').flat()).toSorted(byVersion);
  const known = [
    ...directives(base['go.mod'], 'require').map(([module]) => module),
    ...included.map(({ module }) => module),
  ];
  const required = others
    .flatMap((files) => directives(files['go.mod'], 'require'))
    .filter(([module]) => !known.includes(module))
    .toSorted(([, a], [, b]) => byVersion(a, b));
  const latest = new Map(required.map(([module, version]) => [module, `require ${module} ${version}\n`]));
  const go = versions.slice(-1).map((version) => `go ${version}\n`);
  return {
    'go.mod': [base['go.mod'].replace(/^\s*go\s.*/m, ''), ...go, ...latest.values()].join('\n').trimStart(),
    'go.sum': all.map((files) => files['go.sum']).join('\n'),
  };
}

/** With an earlier version in `go.mod`, Go needs every required module, even if no package imports it. */
const lazyLoadingSince = '1.17';

/**
 * Returns the `go.mod` without the requirements that cannot matter to a build with these imports. An imported module
 * may depend on any other that has a checksum or a replacement, so those then stay.
 */
export function withoutUnusedModules(
  { 'go.mod': goMod, 'go.sum': goSum }: ModuleFiles,
  imports: readonly string[],
): string {
  if (byVersion(directives(goMod, 'go')[0]?.[0], lazyLoadingSince) >= 0) return goMod;
  const required = directives(goMod, 'require');
  const replaced = directives(goMod, 'replace').map(([module]) => module);
  const imported = required.filter(([module]) => imports.some((path) => `${path}/`.startsWith(`${module}/`)));
  const mayBeIndirect = ([module, version]: readonly string[]): boolean =>
    imported.length > 0 && (replaced.includes(module) || goSum.includes(`${module} ${version}/go.mod `));
  const kept = required.filter((each) => imported.includes(each) || mayBeIndirect(each));
  if (kept.length === required.length) return goMod;
  const rest = goMod.replaceAll(comments, '').replaceAll(directivePattern('require'), '');
  return [rest, ...kept.map((words) => `require ${words.join(' ')}`), ''].join('\n');
}

/**
 * Finds the files that a student's code reads, such as a configuration, and builds them into the program. Each
 * process unpacks a copy of its own (bridge/datafiles), so it needs no access to the student's folder.
 */
import { lstat, readdir, readFile } from 'node:fs/promises';
import { basename, dirname, extname, join, parse, relative, sep } from 'node:path';
import type { CourseFolder } from './course-folder.ts';
import { isWithin } from './go-mod.ts';
import { importsOf, token, withImports, withoutComments } from './go-source.ts';
import { parseGo } from './go-statements.ts';
import type { SourceFile } from '../../formats/source-location.ts';

/** Paths are relative to the root of the unpacked copy. */
export interface CourseDataFiles {
  /** The folder in which `go test` would run the code. */
  readonly workingFolder: string;
  /** A folder has no `bytes`. */
  readonly entries: readonly { readonly path: string; readonly bytes?: Buffer }[];
  /** The student's Go files, each with its folder in the copy. */
  readonly sources: readonly (SourceFile & { readonly folder: string })[];
}

const limits = { listed: 20_000, entries: 200, bytes: 4 * 2 ** 20, unnamedFileBytes: 2 ** 16 };
/** `store` has the lab's own results. */
const ignored = /\.go$|^(?:\.git|node_modules|vendor|store)$/;
const fileCall = /\.(?:Open|Create|OpenFile|ReadFile|WriteFile|ReadDir|DirFS|Stat|Glob|Walk|WalkDir)\(/;
const embedding = /^\/\/go:embed\s/;

/**
 * Repositories also hold papers and long logs. So this takes only what a string in the code names, and the small
 * files next to the code. Resolves with undefined if the code needs nothing.
 * @param sources the student's Go files
 */
export async function findDataFiles(
  course: CourseFolder,
  sources: readonly SourceFile[],
  tested = course.folder,
): Promise<CourseDataFiles | undefined> {
  if (!sources.some(({ text }) => mayUseFiles(text, course))) return undefined;
  const { checkout } = course;
  const words = new Set(sources.flatMap(({ text }) => quotedWords(text)));
  const folders = [...new Set(sources.map(({ path }) => dirname(path)))];
  const isNamed = (path: string): boolean =>
    !isWithin(path, course.folder) &&
    ([basename(path), parse(path).name, `*${extname(path)}`].some((name) => words.has(name)) ||
      isNamed(dirname(path)));
  const found: { origin: string; size: number | undefined; rank: number }[] = [];
  for (const origin of await pathsBelow([...folders, checkout])) {
    const rank = [words.has(basename(origin)), isNamed(origin), folders.includes(dirname(origin))].indexOf(
      true,
    );
    const file = rank < 0 ? undefined : await lstat(origin).catch(() => undefined);
    if (file?.isDirectory() === true) found.push({ origin, size: undefined, rank });
    else if (file?.isFile() === true && (isNamed(origin) || file.size <= limits.unnamedFileBytes))
      found.push({ origin, size: file.size, rank });
  }
  if (found.length === 0 && !sources.some(({ text }) => text.includes('.Caller('))) return undefined;
  // The course's testers expect to run two levels down, in `src`.
  const above = ['src', 'raft'].slice(0, Math.max(0, 2 - depthOf(relative(checkout, tested))));
  const inCopy = (path: string): string => join(...above, relative(checkout, path));
  const entries: CourseDataFiles['entries'][number][] = [];
  let room = limits.bytes;
  found.sort((a, b) => a.rank - b.rank || (a.size ?? 0) - (b.size ?? 0));
  for (const { origin, size } of found.slice(0, limits.entries)) {
    if (size === undefined) entries.push({ path: inCopy(origin) });
    const bytes =
      size === undefined || size > room ? undefined : await readFile(origin).catch(() => undefined);
    if (bytes === undefined) continue;
    entries.push({ path: inCopy(origin), bytes });
    room -= bytes.length;
  }
  return {
    workingFolder: inCopy(tested),
    entries,
    sources: sources.map((file) => ({ ...file, folder: inCopy(dirname(file.path)) })),
  };
}

const depthOf = (path: string): number => (path === '' ? 0 : path.split(sep).length);

/** A library may read a file for the code. */
function mayUseFiles(text: string, { module }: CourseFolder): boolean {
  const isLibrary = (path: string): boolean => /^[\w.-]+\.[a-z]+\//.test(path) && !path.startsWith(module);
  return (
    fileCall.test(withoutComments(text)) ||
    importsOf(text).some(({ path }) => path === 'embed' || isLibrary(path))
  );
}

/** Returns the parts of all strings that could be paths, and of the patterns of `go:embed`. */
function quotedWords(text: string): string[] {
  return [...withImports(text, () => '').matchAll(token)].flatMap(([found]) => {
    if (embedding.test(found)) return found.split(/[\s/:"`]/);
    return /^["`]/.test(found) ? found.slice(1, -1).split(/\/|%[sv]/) : [];
  });
}

/** Lists the nearest paths first, and follows no symlinks. */
async function pathsBelow(roots: readonly string[]): Promise<string[]> {
  const paths: string[] = [];
  const folders = new Set(roots);
  for (const folder of folders) {
    if (paths.length >= limits.listed) break;
    for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
      if (ignored.test(entry.name)) continue;
      paths.push(join(folder, entry.name));
      if (entry.isDirectory()) folders.add(join(folder, entry.name));
    }
  }
  return paths;
}

/**
 * Returns the files that `go:embed` may need, by their paths next to the sources. Go would compile or obey those
 * that are left out.
 */
export function embeddedFiles({ entries, sources }: CourseDataFiles): Record<string, Buffer> {
  const files: Record<string, Buffer> = {};
  for (const source of sources.filter(({ text }) => text.includes('//go:embed')))
    for (const { path, bytes } of entries)
      if (bytes && isWithin(source.folder, path) && !/\.(?:s|syso|mod|sum)$/i.test(path))
        files[join(dirname(source.path), relative(source.folder, path))] = bytes;
  return files;
}

/**
 * Generates bridge/datafiles/contents.go.
 * @param after the import path of a package that must be initialized before the files are unpacked
 */
export function goContents({ workingFolder, entries, sources }: CourseDataFiles, after?: string): string {
  const folders = [
    ...sources.map(({ folder }) => folder),
    ...entries.map(({ path, bytes }) => (bytes === undefined ? path : dirname(path))),
  ];
  const files = entries.flatMap(({ path, bytes }) =>
    bytes ? `{${JSON.stringify(path)}, "${bytes.toString('hex').replaceAll(/../g, String.raw`\x$&`)}"}` : [],
  );
  return [
    'package datafiles',
    after === undefined ? '' : `import _ "${after}"`,
    `const workingFolder = ${JSON.stringify(workingFolder)}`,
    `var folders = []string{${JSON.stringify([...new Set(folders)]).slice(1, -1)}}`,
    `var files = []file{${files.join(', ')}}\n`,
  ].join('\n');
}

/**
 * Makes a Go file import the package `datafiles`, and call its `Caller` instead of the runtime's. Every statement
 * stays on its line.
 * @param folder the file's folder in the copy
 */
export function withDataFiles(text: string, folder: string, datafiles: string): string {
  const runtime = importsOf(text).find(({ path }) => path === 'runtime');
  const caller = `${runtime?.alias?.name ?? 'runtime'}.Caller`;
  const calls = new RegExp(String.raw`${caller.replace('.', String.raw`\.`)}\(|${token.source}`, 'gu');
  const changed = text.replaceAll(calls, (found) =>
    runtime && found === `${caller}(` ? `raftLabData.Caller(${caller}, ${JSON.stringify(folder)}, ` : found,
  );
  const { packageEnd } = parseGo(text);
  const added = `; import ${changed === text ? '_' : 'raftLabData'} "${datafiles}"`;
  return changed.slice(0, packageEnd) + added + changed.slice(packageEnd);
}

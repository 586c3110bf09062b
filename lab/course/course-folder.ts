/** Finds a student's Raft, and the packages of the course that belong to it. */
import { existsSync } from 'node:fs';
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { usage } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';
import { importsOf, isUnwritten, packageOf } from './go-source.ts';

export interface CourseFolder {
  readonly skeleton: 'mit' | 'tinykv';
  /** The folder with `raft.go`. */
  readonly folder: string;
  /** The folder of the module, and its name. `isMade`: the folder has no `go.mod` that fits. */
  readonly root: string;
  readonly module: string;
  readonly isMade: boolean;
  /** The folder in which `labrpc` and the other packages of the course are, or would be. For TinyKV, the lab's alone. */
  readonly source: string;
  /** The name of the student's package. */
  readonly packageName: string;
  readonly files: readonly SourceFile[];
  /** Whether `Snapshot` has code. */
  readonly hasSnapshots: boolean;
}

export interface SourceFile {
  readonly path: string;
  readonly text: string;
}

const tinyKvMessages = '/proto/pkg/eraftpb';
const depthMax = 5;
const passedOver = /^(?:\.|node_modules$|vendor$)/;

/**
 * @param named the folder of `raft.go`, or one above it, such as the course's repository
 * @param top the packages of the course are not looked for above this folder
 */
export async function readCourseFolder(named: string, top?: string): Promise<CourseFolder> {
  const found = await findRaft(resolve(named));
  // A link may lead into a module, or be a package of one.
  const folder = top !== undefined || isInModule(found) ? found : await realpath(found);
  const limit = resolve(top ?? '/');
  const files = await sourcesIn(folder);
  const paths = files.flatMap(({ text }) => importsOf(text).map(({ path }) => path));
  const labrpc = paths.find((path) => basename(path) === 'labrpc');
  const messages = paths.find((path) => path.endsWith(tinyKvMessages));
  if (labrpc === undefined && messages !== undefined) return readTinyKv(folder, files, messages, limit);
  if (labrpc === undefined)
    throw usage(
      `${join(folder, 'raft.go')} imports neither labrpc nor eraftpb, so it is no Raft for the skeleton of MIT's course or TinyKV's. Make it a node (docs/contract.md), and name it with --cmd.`,
    );
  const raft = files.find(({ path }) => basename(path) === 'raft.go')?.text ?? '';
  return {
    ...{ skeleton: 'mit', folder, files, packageName: packageOf(raft) },
    ...(await moduleOf(folder, dirname(labrpc), limit)),
    hasSnapshots: !files.some(({ text }) => isUnwritten(text, 'Snapshot')),
  };
}

function isInModule(folder: string): boolean {
  return existsSync(join(folder, 'go.mod')) || (folder !== dirname(folder) && isInModule(dirname(folder)));
}

/** Its packages are in one module, without which the messages are missing. */
async function readTinyKv(
  folder: string,
  files: readonly SourceFile[],
  messages: string,
  top: string,
): Promise<CourseFolder> {
  const module = messages.slice(0, -tinyKvMessages.length);
  const place = await moduleOf(folder, module, top);
  if (place.isMade || !existsSync(join(place.root, tinyKvMessages)))
    throw usage(
      `${folder} is not in a folder of the module ${module} with ${tinyKvMessages.slice(1)}. --course takes your whole copy of TinyKV.`,
    );
  return {
    ...{ skeleton: 'tinykv', folder, files, packageName: 'raft', ...place },
    source: join(place.root, 'raft-lab'),
    hasSnapshots: !files.some(({ text }) => isUnwritten(text, 'handleSnapshot')),
  };
}

/** The Go files of a package, without its tests, and without those that Go ignores, such as `._raft.go`. */
export async function sourcesIn(folder: string): Promise<SourceFile[]> {
  const names = (await readdir(folder).catch(() => [])).filter((name) =>
    /^[^._].*(?<!_test)\.go$/.test(name),
  );
  return Promise.all(
    names.map(async (name) => {
      const path = join(folder, name);
      return { path, text: await readFile(path, 'utf8') };
    }),
  );
}

async function findRaft(named: string): Promise<string> {
  const found = await stat(named).catch(() => undefined);
  if (found === undefined)
    throw usage(`There is no folder ${named}. --course takes the one with your raft.go.`);
  if (!found.isDirectory()) return findRaft(dirname(named));
  if (existsSync(join(named, 'raft.go'))) return named;
  const below = await raftsBelow(named, depthMax);
  const [only, ...others] = below;
  if (only === undefined)
    throw usage(`There is no raft.go in ${named}, or below it. --course takes the folder that has it.`);
  if (others.length === 0) return only;
  const names = below.map((folder) => `  --course ${shellWord(folder)}`).join('\n');
  throw usage(`There are several raft.go below ${named}. Name the folder of one:\n${names}`);
}

async function raftsBelow(folder: string, depth: number): Promise<string[]> {
  if (depth === 0) return [];
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  const folders = entries.filter((entry) => entry.isDirectory() && !passedOver.test(entry.name));
  const below = await Promise.all(folders.map(({ name }) => raftsBelow(join(folder, name), depth - 1)));
  return [...(entries.some(({ name }) => name === 'raft.go') ? [folder] : []), ...below.flat()].toSorted();
}

/** @param prefix of the imports of the course's packages: `6.5840`, or `..` and `.` from the years of GOPATH */
async function moduleOf(
  folder: string,
  prefix: string,
  top: string,
): Promise<Pick<CourseFolder, 'root' | 'module' | 'isMade' | 'source'>> {
  for (let root = folder; ; root = dirname(root)) {
    const text = await readFile(join(root, 'go.mod'), 'utf8').catch(() => '');
    const module = /^\s*module\s+"?([^"\s]+)/m.exec(text)?.[1];
    if (module !== undefined && `${prefix}/`.startsWith(`${module}/`))
      return { root, module, isMade: false, source: join(root, prefix.slice(module.length)) };
    if (root === top || root === dirname(root)) break;
  }
  // A folder that was handed in without the course's packages is a module of its own.
  const above = folder === top ? folder : dirname(folder);
  const source = existsSync(join(above, 'labrpc')) ? above : folder;
  return { root: source, module: prefix.startsWith('.') ? 'course' : prefix, isMade: true, source };
}

/** The import path of a folder of the module. */
export function importPath({ root, module }: Pick<CourseFolder, 'root' | 'module'>, folder: string): string {
  return [module, ...relative(root, folder).split(sep)].filter((part) => part !== '').join('/');
}

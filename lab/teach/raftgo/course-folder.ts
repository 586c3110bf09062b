/** Locates a student's Raft and the course packages that it uses. */
import { existsSync } from 'node:fs';
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { usage } from '../../support/lab-error.ts';
import { shellWord } from '../../support/shell-word.ts';
import { isWithin, readModule, readWorkspace, type GoModule } from './go-mod.ts';
import { importsOf, hasEmptyBody, packageOf } from './go-source.ts';
import type { ServiceApi } from '../../formats/recording/source-map.ts';
import type { SourceFile } from '../../formats/source-location.ts';

export interface CourseFolder {
  readonly skeleton: 'mit' | 'tinykv';
  /** The folder with `raft.go`. */
  readonly folder: string;
  /** The root folder of the Go module. */
  readonly root: string;
  readonly module: string;
  /** True if the student has no matching `go.mod`, so that the lab has to generate one. */
  readonly isGenerated: boolean;
  /** The modules of the student's `go.work`, if the Raft needs several. The generated module replaces them all. */
  readonly workspace: readonly GoModule[];
  /** The highest folder in which the code may have data files. */
  readonly checkout: string;
  /**
   * The folder in which `labrpc` and the other course packages are expected, even if the student did not
   * submit them. For TinyKV, this folder holds only the lab's packages.
   */
  readonly source: string;
  /** The name of the student's package. */
  readonly packageName: string;
  readonly files: readonly SourceFile[];
  /** Whether the student has implemented `Snapshot` (`handleSnapshot` in TinyKV). */
  readonly hasSnapshots: boolean;
  /** Set if the student's key-value service is built on this Raft, and not the lab's. */
  readonly service?: Service;
}

export interface Service {
  readonly folder: string;
  readonly api: ServiceApi;
  /**
   * The files of the service's package, and of the student's other packages that it imports, except the Raft.
   */
  readonly files: readonly SourceFile[];
}

const tinyKvMessages = '/proto/pkg/eraftpb';
const depthMax = 5;
const skippedFolders = /^(?:\.|node_modules$|vendor$)/;

/**
 * @param named the folder of `raft.go`, or a parent folder such as the course's repository
 * @param top the highest folder in which to look for `go.mod` and the course packages
 */
export async function readCourseFolder(named: string, top?: string): Promise<CourseFolder> {
  const found = await findRaft(resolve(named));
  // If the path is not inside a Go module, resolve its symlinks: the real folder could be inside a module.
  const folder = top !== undefined || isInModule(found) ? found : await realpath(found);
  const limit = resolve(top ?? '/');
  const files = await sourcesIn(folder);
  const paths = files.flatMap(({ text }) => importsOf(text).map(({ path }) => path));
  const labrpc = paths.find((path) => basename(path) === 'labrpc');
  const messages = paths.find((path) => path.endsWith(tinyKvMessages));
  if (labrpc === undefined && messages !== undefined) return readTinyKv(folder, files, messages, limit);
  if (labrpc === undefined)
    throw usage(
      `${join(folder, 'raft.go')} imports neither labrpc nor eraftpb, so it is not based on the skeleton of MIT's course or TinyKV's. Implement the node contract (docs/reference/contract.md), and pass the command with --cmd.`,
    );
  const raft = files.find(({ path }) => basename(path) === 'raft.go')?.text ?? '';
  const course: CourseFolder = {
    skeleton: 'mit',
    folder,
    files,
    packageName: packageOf(raft),
    ...(await moduleOf(folder, dirname(labrpc), limit)),
    hasSnapshots: !files.some(({ text }) => hasEmptyBody(text, 'Snapshot')),
  };
  return (await inWorkspace(course, labrpc, limit)) ?? course;
}

/**
 * The lab's packages import each other and the student's, so it builds a workspace as one module. Resolves with
 * undefined if the Raft needs only its own module.
 */
async function inWorkspace(
  alone: CourseFolder,
  labrpc: string,
  top: string,
): Promise<CourseFolder | undefined> {
  const workspace = await readWorkspace(alone.folder, top);
  const innermostFirst = workspace.map(({ root }) => root).toSorted((a, b) => b.length - a.length);
  const ownerOf = (path: string): string | undefined => innermostFirst.find((root) => isWithin(root, path));
  const own = ownerOf(alone.folder);
  if (own === undefined) return undefined;
  const network = workspaceFolder(workspace, labrpc);
  const source = network === undefined ? alone.source : dirname(network);
  let root = source;
  for (const member of innermostFirst) while (!isWithin(root, member)) root = dirname(root);
  const course = { ...alone, root, source, workspace, isGenerated: true, checkout: checkoutOf(root, top) };
  if (!isWithin(top, root)) return undefined;
  const imported = await importedFiles(course, await sourcesIn(course.folder, { withTests: true }));
  return imported.some(({ path }) => ownerOf(path) !== own) ? course : undefined;
}

/** Returns the folder of an imported package, if a module of the workspace has that path. */
export function workspaceFolder(workspace: readonly GoModule[], path: string): string | undefined {
  const [owner] = workspace
    .filter(({ module }) => `${path}/`.startsWith(`${module}/`))
    .toSorted((a, b) => b.module.length - a.module.length);
  return owner && join(owner.root, path.slice(owner.module.length));
}

const checkoutOf = (root: string, top: string): string =>
  root !== top && basename(root) === 'src' ? dirname(root) : root;

function isInModule(folder: string): boolean {
  return existsSync(join(folder, 'go.mod')) || (folder !== dirname(folder) && isInModule(dirname(folder)));
}

/** Reads a TinyKV solution. The whole module is required, because it defines the message types. */
async function readTinyKv(
  folder: string,
  files: readonly SourceFile[],
  messages: string,
  top: string,
): Promise<CourseFolder> {
  const module = messages.slice(0, -tinyKvMessages.length);
  const place = await moduleOf(folder, module, top);
  if (place.isGenerated || !existsSync(join(place.root, tinyKvMessages)))
    throw usage(
      `${folder} is not inside the module ${module} with ${tinyKvMessages.slice(1)}. Pass your whole copy of TinyKV to --course.`,
    );
  return {
    skeleton: 'tinykv',
    folder,
    files,
    packageName: 'raft',
    ...place,
    source: join(place.root, 'raft-lab'),
    hasSnapshots: !files.some(({ text }) => hasEmptyBody(text, 'handleSnapshot')),
  };
}

/** Reads the Go files of a package, except those that Go ignores, such as `._raft.go`. */
export async function sourcesIn(folder: string, { withTests = false } = {}): Promise<SourceFile[]> {
  const names = (await readdir(folder).catch(() => [])).filter(
    (name) => /^[^._].*\.go$/.test(name) && (withTests || !name.endsWith('_test.go')),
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
    throw usage(`There is no folder ${named}. Pass the folder of your raft.go to --course.`);
  if (!found.isDirectory()) return findRaft(dirname(named));
  if (existsSync(join(named, 'raft.go'))) return named;
  const below = await raftsBelow(named, depthMax);
  const [only, ...others] = below;
  if (only === undefined)
    throw usage(
      `There is no raft.go in ${named} or its subfolders. Pass the folder of your raft.go to --course.`,
    );
  if (others.length === 0) return only;
  const names = below.map((folder) => `  --course ${shellWord(folder)}`).join('\n');
  throw usage(`${named} contains several raft.go files. Choose one:\n${names}`);
}

async function raftsBelow(folder: string, depth: number): Promise<string[]> {
  if (depth === 0) return [];
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  const folders = entries.filter((entry) => entry.isDirectory() && !skippedFolders.test(entry.name));
  const below = await Promise.all(folders.map(({ name }) => raftsBelow(join(folder, name), depth - 1)));
  return [...(entries.some(({ name }) => name === 'raft.go') ? [folder] : []), ...below.flat()].toSorted();
}

/**
 * @param prefix the import prefix of the course packages: `6.5840`, or `..` or `.` in skeletons that used
 * GOPATH
 */
async function moduleOf(
  folder: string,
  prefix: string,
  top: string,
): Promise<Pick<CourseFolder, 'root' | 'module' | 'isGenerated' | 'source' | 'workspace' | 'checkout'>> {
  const at = (root: string) => ({ root, workspace: [], checkout: checkoutOf(root, top) });
  for (let root = folder; ; root = dirname(root)) {
    const { module } = (await readModule(root)) ?? {};
    if (module !== undefined && `${prefix}/`.startsWith(`${module}/`))
      return { ...at(root), module, isGenerated: false, source: join(root, prefix.slice(module.length)) };
    if (root === top || root === dirname(root)) break;
  }
  // There is no go.mod, so a module is generated. Its root is the parent folder if that contains the course's
  // `labrpc`, `tester1` or key-value lab, and otherwise the student's folder itself.
  const above = folder === top ? folder : dirname(folder);
  const source = ['labrpc', 'tester1', 'kvraft', 'kvraft1'].some((name) => existsSync(join(above, name)))
    ? above
    : folder;
  return { ...at(source), module: prefix.startsWith('.') ? 'course' : prefix, isGenerated: true, source };
}

/** The import path of a folder of the module. */
export function importPath({ root, module }: Pick<CourseFolder, 'root' | 'module'>, folder: string): string {
  return [module, ...relative(root, folder).split(sep)].filter((part) => part !== '').join('/');
}

/** Returns the folder that an import in the folder `from` names. For a package of another module, it does not exist. */
export function importedFolder(course: CourseFolder, from: string, path: string): string {
  const { root, module, source, workspace } = course;
  const folder = path.startsWith(`${module}/`)
    ? join(root, path.slice(module.length))
    : resolve(path.startsWith('.') ? from : source, path);
  return workspaceFolder(workspace, path) ?? folder;
}

/** Returns the files of the module's other packages that `roots` import, directly or not. */
export async function importedFiles(
  course: CourseFolder,
  roots: readonly SourceFile[],
  isWanted: (folder: string) => boolean = () => true,
): Promise<SourceFile[]> {
  const files = [...roots];
  const seen = new Set([course.folder, ...roots.map(({ path }) => dirname(path))]);
  for (const file of files)
    for (const { path } of importsOf(file.text)) {
      const folder = importedFolder(course, dirname(file.path), path);
      if (seen.has(folder) || !isWithin(course.root, folder) || !isWanted(folder)) continue;
      seen.add(folder);
      files.push(...(await sourcesIn(folder)));
    }
  return files.slice(roots.length);
}

const coursePackages = {
  mit: /^(?:labrpc|labgob|raftapi|tester\d*|kvtest\d*|models\d*|porcupine|linearizability)(?:\/|$)/,
  tinykv: /^\.\.\/(?:kv|log|proto|scheduler)(?:\/|$)/,
};

/** Returns `files`, and those of the packages that the student has added for them. */
export async function withOwnPackages(
  course: CourseFolder,
  files: readonly SourceFile[],
): Promise<SourceFile[]> {
  const isOwn = (folder: string): boolean =>
    !coursePackages[course.skeleton].test(relative(course.source, folder));
  return [...files, ...(await importedFiles(course, files, isOwn))];
}

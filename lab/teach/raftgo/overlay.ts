/**
 * Computes the overlay for `go build -overlay`, which replaces the course's network, persister and tester
 * with the lab's. The student's folder is not changed.
 */
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { BridgeLimit } from './bridge-limit.ts';
import {
  importedFiles,
  importPath,
  sourcesIn,
  withOwnPackages,
  workspaceFolder,
  type CourseFolder,
} from './course-folder.ts';
import { findDataFiles, goContents, withDataFiles, type CourseDataFiles } from './data-files.ts';
import { mergeModules, readModule, withoutUnusedModules, type ModuleFiles } from './go-mod.ts';
import {
  identifiersIn,
  importsOf,
  namesDeclaredIn,
  onlyPrintedNames,
  takesOnlyIntegers,
  testerCode,
  withImports,
  withoutComments,
  withoutUnusedCode,
  namesTakenFrom,
  packageOf,
} from './go-source.ts';
import { ownPersister, withoutMethods, withoutPersister } from './own-persister.ts';
import type { SourceFile } from '../../formats/source-location.ts';

/** Maps a file's path to the contents that Go compiles in its place. Null hides the file. */
export type Overlay = Map<string, string | null>;

/**
 * Maps the student's names for RPC fields to the names in Figure 2 of the Raft paper, as in
 * `AppendEntriesArgs.Foo: prevLogTerm`.
 */
export type FieldMap = Readonly<Record<string, string>>;

const ownMethodsFile = '-raft-lab-persister.go';
const bridge = join(import.meta.dirname, 'bridge');
/**
 * Returns the module for a folder that has none. `isNew` means that the code is for the course of 2025 or
 * later. The Go version matters: 1.21 added `min` and `max`, and 1.22 changed the scope of loop variables.
 */
export function generatedModule({ module, files, workspace }: CourseFolder): ModuleFiles {
  if (workspace.length > 0)
    return mergeModules({ 'go.mod': `module ${module}\n`, 'go.sum': '' }, workspace, workspace);
  const isNew = files.some(({ text }) => importsOf(text).some(({ path }) => basename(path) === 'raftapi'));
  return { 'go.mod': `module ${module}\n\ngo ${isNew ? '1.22' : '1.21'}\n`, 'go.sum': '' };
}

/** The course's tester files, which are in the same folder as `raft.go`. */
export const isTester = ({ path, text }: SourceFile): boolean =>
  /^(?:config|server|test|proxy)\.go$/.test(basename(path)) || testerCode.test(text);

/** The `server.go` of `rsm` belongs to the tester, like that of Raft. */
export function isServiceServer({ path }: SourceFile): boolean {
  return basename(path) === 'server.go' && basename(dirname(path)) !== 'rsm';
}

/**
 * Some students debug with this replacement for `sync.Mutex`. Its older versions report false deadlocks under
 * a newer Go, and every version ends the process after a long pause, so the lab turns it off.
 */
const deadlockDetector = 'github.com/sasha-s/go-deadlock';

/** @returns the overlay, and the import path of the program */
export async function overlayFor(
  course: CourseFolder,
  fieldMap: FieldMap,
): Promise<{ readonly overlay: Overlay; readonly program: string }> {
  if (course.skeleton === 'tinykv') return overlayForTinyKv(course, fieldMap);
  const { folder, source } = course;
  const overlay: Overlay = new Map();
  await replaceTester(overlay, course, fieldMap);
  const program = await addNode(overlay, course, { labrpc: join(source, 'labrpc'), raft: folder });
  overlay.set(join(programFolder(course), 'only_printed.go'), goOnlyPrinted(course));
  await makeBuildable(overlay, course);
  return { overlay, program };
}

/** Returns the files of the Raft and of its service. */
export function ownFilesOf({ files, service }: CourseFolder): SourceFile[] {
  return [...files, ...(service?.files ?? [])];
}

/** Replaces the tester, the network and the persister of MIT's course. */
export async function replaceTester(
  overlay: Overlay,
  course: CourseFolder,
  fieldMap: FieldMap,
): Promise<void> {
  const [{ source }, files] = [course, ownFilesOf(course)];
  for (const [folder, own] of Map.groupBy(files, ({ path }) => dirname(path))) {
    // A debugging function that takes the tester's `config` compiles only with the tester.
    const { testers = [], code = [] } = Object.groupBy(own, (file) =>
      (isTester(file) && (folder === course.folder || !isServiceServer(file))) ||
      /^func \w+\(.*\*config\b/m.test(file.text)
        ? 'testers'
        : 'code',
    );
    const used = [
      ...textsOf(code).flatMap(identifiersIn),
      ...namesTakenFrom(packageOf(own[0]?.text ?? ''), textsOf(course.service?.files ?? [])),
    ];
    const pruned = withoutUnusedCode(textsOf(testers), ['Make', 'Raft', 'init', ...used]);
    for (const [at, { path, text }] of testers.entries()) overlay.set(path, pruned[at] ?? text);
  }
  await replacePackage(overlay, join(source, 'labrpc'), 'labrpc');
  await keepAdditions(overlay, join(source, 'labrpc'), 'labrpc', files);
  overlay.set(join(source, 'labrpc', 'hints.go'), goFieldMap(fieldMap));
  await replacePersister(overlay, course);
  for (const name of ['labgob', 'raftapi'])
    if (!existsSync(join(source, name))) await replacePackage(overlay, join(source, name), name);
}

/**
 * Adds what every build of the student's package needs: a module without unused requirements, and a file that turns
 * off the deadlock detector. The overlay must already import every package that is to be built.
 * @param tested the folder whose tests are built
 */
export async function makeBuildable(overlay: Overlay, course: CourseFolder, tested?: string): Promise<void> {
  const { folder, packageName } = course;
  const imports = ownFilesOf(course).flatMap(({ text }) => importsOf(text).map(({ path }) => path));
  if (imports.includes(deadlockDetector))
    overlay.set(
      join(folder, 'raft-lab-deadlock.go'),
      `package ${packageName}\n\nimport detector "${deadlockDetector}"\n\nfunc init() { detector.Opts.Disable = true }\n`,
    );
  if (course.isGenerated) await addGeneratedModule(overlay, course, tested ?? folder);
  await dropUnusedModules(overlay, course, tested);
}

async function dropUnusedModules(overlay: Overlay, course: CourseFolder, tested?: string): Promise<void> {
  const module = course.isGenerated ? generatedModule(course) : await readModule(course.root);
  // Go compares the list of vendored modules with the requirements.
  if (module === undefined || existsSync(join(course.root, 'vendor'))) return;
  const added = [...overlay].flatMap(([path, text]) =>
    path.endsWith('.go') ? { path, text: text ?? '' } : [],
  );
  const folders = new Set([
    course.folder,
    tested ?? course.folder,
    ...added.map(({ path }) => dirname(path)),
  ]);
  const own = await Promise.all(
    [...folders].map((folder) => sourcesIn(folder, { withTests: folder === tested })),
  );
  const roots = [...added, ...own.flat().filter(({ path }) => !overlay.has(path))];
  const imports = [...roots, ...(await importedFiles(course, roots))].flatMap(({ text }) => importsOf(text));
  const goMod = withoutUnusedModules(
    module,
    imports.map(({ path }) => path),
  );
  if (goMod !== module['go.mod']) overlay.set(join(course.root, 'go.mod'), goMod);
}

async function addGeneratedModule(overlay: Overlay, course: CourseFolder, tested: string): Promise<void> {
  for (const { root } of course.workspace) overlay.set(join(root, 'go.mod'), null);
  const generated = generatedModule(course);
  for (const name of ['go.mod', 'go.sum'] as const) overlay.set(join(course.root, name), generated[name]);
  await (course.workspace.length > 0 ? rewriteWorkspaceImports : rewriteGopathImports)(
    overlay,
    course,
    tested,
  );
}

/** Returns the data files of the student's Raft, and of the files in `others`. */
export async function dataFilesOf(
  course: CourseFolder,
  others: readonly SourceFile[] = [],
  tested = course.folder,
): Promise<CourseDataFiles | undefined> {
  const code = course.files.filter(({ text }) => !testerCode.test(text));
  return findDataFiles(course, await withOwnPackages(course, [...code, ...others]), tested);
}

/** @param after as for `goContents` */
export async function addDataFiles(
  overlay: Overlay,
  course: CourseFolder,
  data: CourseDataFiles | undefined,
  after?: string,
): Promise<void> {
  if (data === undefined) return;
  const place = join(programFolder(course), 'datafiles');
  await replacePackage(overlay, place, 'datafiles');
  overlay.set(join(place, 'contents.go'), goContents(data, after));
  for (const { path, text, folder } of data.sources)
    if (overlay.get(path) !== null)
      overlay.set(path, withDataFiles(overlay.get(path) ?? text, folder, importPath(course, place)));
}

/**
 * Computes the overlay for a TinyKV solution. It keeps the student's files, and adds a package that adapts
 * the student's Raft to the API of MIT's course.
 */
async function overlayForTinyKv(course: CourseFolder, fieldMap: FieldMap): ReturnType<typeof overlayFor> {
  const { folder, root, source } = course;
  const overlay: Overlay = new Map();
  // Add a setter for the initial voters to the student's package, because `Config.peers` is unexported. Some
  // students have exported it.
  const peers = course.files.some(({ text }) =>
    /^type Config struct \{[^}]*^\s*Peers\s/m.test(withoutComments(text)),
  )
    ? 'Peers'
    : 'peers';
  overlay.set(
    join(folder, 'raft-lab.go'),
    `package raft\n\nfunc RaftLabPeers(config *Config, peers []uint64) { config.${peers} = peers }\n`,
  );
  const packages = { labrpc: 'labrpc', raftapi: 'raftapi', tester1: 'tester1', raft: '_tinykv' };
  for (const [name, from] of Object.entries(packages))
    await replacePackage(overlay, join(source, name), from);
  const types = ['RequestVoteArgs', 'RequestVoteReply', 'AppendEntriesArgs', 'InstallSnapshotArgs', 'Reply'];
  const ignored = Object.fromEntries(types.map((type) => [`${type}.Message`, 'ignored']));
  const own = { ...ignored, 'Reply.MatchIndex': 'matchIndex' };
  overlay.set(join(source, 'labrpc', 'hints.go'), goFieldMap({ ...fieldMap, ...own }));
  const program = await addNode(overlay, course, {
    ...Object.fromEntries(Object.keys(packages).map((name) => [name, join(source, name)])),
    student: folder,
    eraftpb: join(root, 'proto/pkg/eraftpb'),
  });
  await dropUnusedModules(overlay, course);
  return { overlay, program };
}

/**
 * Adds the node's main package.
 * @param places the folder of each `bridge/…` package, by name
 * @returns the import path of the program
 */
async function addNode(
  overlay: Overlay,
  course: CourseFolder,
  places: Readonly<Record<string, string>>,
): Promise<string> {
  if (course.files.some(({ text }) => takesOnlyIntegers(text)))
    throw new BridgeLimit(
      course.folder,
      "its Start accepts only commands of type int, as the course's Raft tests once did, but the lab's commands are strings",
      'Store each command as an interface{}.',
    );
  const program = programFolder(course);
  await replacePackage(overlay, program, 'node');
  const contract = join(program, 'contract');
  await replacePackage(overlay, contract, 'contract');
  const packages: Readonly<Record<string, string>> = { ...places, contract };
  const built = {
    hasSnapshots: course.hasSnapshots,
    countsFromZero: course.skeleton === 'tinykv',
    callsCondInstall: callsCondInstall(course),
  };
  const constants = Object.entries(built).map(([name, value]) => `const ${name} = ${value}\n`);
  overlay.set(join(program, 'built.go'), ['package main\n', ...constants].join('\n'));
  // The lab's `labrpc` gives the node an empty working folder.
  await addDataFiles(overlay, course, await dataFilesOf(course), 'bridge/labrpc');
  resolveBridgeImports(overlay, course, packages);
  return importPath(course, program);
}

/** Without a tester for snapshots, the module decides: the course dropped that method when it became 6.5840. */
function callsCondInstall({ files, module }: CourseFolder): boolean {
  const tester = withoutComments(textsOf(files.filter(isTester)).join('\n'));
  return tester.includes('.SnapshotValid') ? tester.includes('.CondInstallSnapshot(') : module !== '6.5840';
}

/**
 * Rewrites the `bridge/…` imports of the lab's files to paths in the student's module.
 * @param packages the folder of each package, by name
 */
export function resolveBridgeImports(
  overlay: Overlay,
  course: CourseFolder,
  packages: Readonly<Record<string, string>>,
): void {
  for (const [path, text] of overlay) {
    if (text === null) continue;
    const named = withImports(text, (name) => {
      const place = name.startsWith('bridge/') ? packages[name.slice('bridge/'.length)] : undefined;
      return place === undefined ? undefined : importPath(course, place);
    });
    overlay.set(path, named);
  }
}

/** The folder of the node's main package. */
export const programFolder = ({ source }: CourseFolder): string => join(source, 'raft-lab-node');

/** Replaces the Go files in `folder` with those of the bridge's package `name`. */
export async function replacePackage(overlay: Overlay, folder: string, name: string): Promise<void> {
  for (const { path } of await sourcesIn(folder)) overlay.set(path, null);
  for (const file of await readdir(join(bridge, name)))
    if (!file.endsWith('_test.go')) overlay.set(join(folder, file), await bridgeFile(join(name, file)));
}

export const bridgeFile = (path: string): Promise<string> => readFile(join(bridge, path), 'utf8');

export const textsOf = (files: readonly SourceFile[]): string[] => files.map(({ text }) => text);

/**
 * Restores the declarations that a student has added to a package that the lab replaces, if the Raft uses
 * them.
 * @param name the package's name in the student's code
 * @param alsoUsed further names whose declarations are needed
 */
export async function keepAdditions(
  overlay: Overlay,
  folder: string,
  name: string,
  raft: readonly SourceFile[],
  alsoUsed: readonly string[] = [],
): Promise<void> {
  const own = [...overlay].flatMap(([path, text]) =>
    dirname(path) === folder ? namesDeclaredIn(text ?? '') : [],
  );
  const texts = raft.map(({ path, text }) => overlay.get(path) ?? text);
  const missing = [...namesTakenFrom(name, texts), ...alsoUsed].filter((used) => !own.includes(used));
  if (missing.length === 0) return;
  const files = await sourcesIn(folder);
  const additions = withoutUnusedCode(textsOf(files), missing, own);
  for (const [at, { path }] of files.entries())
    overlay.set(join(folder, `student-${basename(path)}`), additions[at] ?? null);
}

/** `Persister` was in the Raft's package until 2025. Since then it is in the tester's, which is replaced with it. */
async function replacePersister(overlay: Overlay, course: CourseFolder): Promise<void> {
  const [{ packageName }, files] = [course, ownFilesOf(course)];
  const imported = files.flatMap(({ text }) => importsOf(text).map(({ path }) => basename(path)));
  const tester = imported.find((name) => /^tester\d*$/.test(name));
  const folder = tester === undefined ? course.folder : join(course.source, tester);
  const raft = files.map(({ path, text }) => overlay.get(path) ?? text);
  const own = ownPersister(
    course.folder,
    tester === undefined ? raft : textsOf(await sourcesIn(folder)),
    raft,
  );
  if (tester === undefined) {
    for (const { path, text } of course.files) {
      const rest = withoutPersister(overlay.get(path) ?? text);
      if (rest !== undefined) overlay.set(path, rest);
    }
  } else {
    await replacePackage(overlay, folder, 'tester1');
    if (course.service !== undefined)
      overlay.set(join(folder, 'clnt.go'), await bridgeFile('_service/tester1/clnt.go'));
    await keepAdditions(overlay, folder, 'tester', files, own.files.flatMap(identifiersIn));
  }
  for (const name of ['persister.go', 'own_methods.go']) {
    const text = withoutMethods(await bridgeFile(join('tester1', name)), own.names);
    if (tester !== undefined) overlay.set(join(folder, name), text);
    else
      overlay.set(join(folder, `raft-lab-${name}`), text.replace('package tester', `package ${packageName}`));
  }
  for (const [at, text] of own.files.entries()) overlay.set(join(folder, `own-${at}${ownMethodsFile}`), text);
}

/** Generates bridge/labrpc/hints.go. */
function goFieldMap(fieldMap: FieldMap): string {
  return `package labrpc\n\nvar hints = map[string]string${JSON.stringify(fieldMap)}\n\nvar onlyPrinted map[string]bool\n\nvar OnlyPrinted = &onlyPrinted\n`;
}

/** The main package sets these names, so that Go's cache serves `labrpc` for every solution. */
function goOnlyPrinted(course: CourseFolder): string {
  const names = Object.fromEntries(onlyPrintedNames(textsOf(course.files)).map((name) => [name, true]));
  const labrpc = importPath(course, join(course.source, 'labrpc'));
  return `package main\n\nimport "${labrpc}"\n\nfunc init() { *labrpc.OnlyPrinted = map[string]bool${JSON.stringify(names)} }\n`;
}

/** Rewrites the imports of a workspace's packages to their paths in the generated module. */
async function rewriteWorkspaceImports(
  overlay: Overlay,
  course: CourseFolder,
  tested: string,
): Promise<void> {
  const roots = [
    ...ownFilesOf(course),
    ...(await sourcesIn(tested, { withTests: true })),
    ...(await sourcesIn(join(course.source, 'main'))),
  ];
  for (const { path, text } of [...roots, ...(await importedFiles(course, roots))])
    if (!overlay.has(path)) overlay.set(path, text);
  const places = new Set([...overlay.keys()].map((path) => dirname(path)));
  const renamed = (name: string): string | undefined => {
    const folder = workspaceFolder(course.workspace, name);
    return folder !== undefined && places.has(folder) ? importPath(course, folder) : undefined;
  };
  for (const [path, text] of overlay) if (text !== null) overlay.set(path, withImports(text, renamed));
}

/** Rewrites GOPATH-style imports, such as "../labrpc" or "labrpc", to module paths. */
async function rewriteGopathImports(overlay: Overlay, course: CourseFolder, tested: string): Promise<void> {
  const { source } = course;
  const entries = await readdir(source, { withFileTypes: true });
  const folders = entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(source, name));
  const places = new Set([...overlay.keys()].map((path) => dirname(path)));
  const ownMethods = [...overlay.keys()]
    .filter((path) => path.endsWith(ownMethodsFile))
    .map((path) => ({ path, text: '' }));
  for (const folder of new Set([course.folder, ...folders]))
    for (const { path, text } of [
      ...(await sourcesIn(folder, { withTests: folder === tested })),
      ...ownMethods,
    ]) {
      const content = overlay.has(path) ? overlay.get(path) : text;
      if (content === null || content === undefined) continue;
      const renamed = withImports(content, (name) => {
        // A relative import such as "../labrpc" may lead nowhere, so also look for the package in `source`.
        // If the student submitted only the Raft folder, the lab adds labrpc inside that folder, not next to
        // it.
        const named = name.startsWith('.') ? [resolve(folder, name), join(source, basename(name))] : [];
        const target = [...named, join(source, name)].find(
          (candidate) => folders.includes(candidate) || places.has(candidate),
        );
        return target === undefined ? undefined : importPath(course, target);
      });
      if (renamed !== content) overlay.set(path, renamed);
    }
}

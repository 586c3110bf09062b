/** Reads the tests in an instructor's copy of the course's skeleton, and combines them with a student's code. */
import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { LabError, usage } from '../../../support/lab-error.ts';
import {
  importedFiles,
  importedFolder,
  importPath,
  readCourseFolder,
  sourcesIn,
  workspaceFolder,
  type CourseFolder,
  type Service,
} from '../course-folder.ts';
import type { CourseDataFiles } from '../data-files.ts';
import { isWithin, mergeModules, readModule } from '../go-mod.ts';
import {
  declarationsOf,
  importsOf,
  namesDeclaredIn,
  testerCode,
  withImports,
  withoutComments,
} from '../go-source.ts';
import { laterLabAt, laterLabsIn } from '../later-labs.ts';
import { dataFilesOf, generatedModule, isServiceServer, isTester } from '../overlay.ts';
import { serviceFolders } from '../service-folder.ts';
import { readTestSuite, type TestSuite } from './test-suite.ts';
import type { ServiceApi } from '../../../formats/recording/source-map.ts';
import type { SourceFile } from '../../../formats/source-location.ts';

/** The texts of files, by their paths in the module. */
export type Files = Readonly<Record<string, string>>;

/** Plain data, so that it can be sent to a worker. It has no solution, even if the instructor's copy does. */
export interface Skeleton {
  readonly digest: string;
  /**
   * `part` is a letter from A to D, as in MIT's lab. The name of a test in a subfolder is its path, such as
   * `rsm/TestBasic4A`.
   */
  readonly tests: readonly { readonly name: string; readonly part: string }[];
  readonly files: Files;
  /** The paths of the Raft's package and of the course's other packages, and the import prefix of the latter. */
  readonly raft: string;
  readonly packages: string;
  readonly prefix: string;
  /** Set if the tests are those of the key-value lab, and not of Raft. */
  readonly service?: Pick<Service, 'api' | 'folder'>;
}

const partsOfTests = {
  mit: { A: /[23]A$/, B: /[23]B$/, C: /[23]C$/, D: /[23]D$/ },
  tinykv: { A: /2AA$/, B: /2AB$/, C: /2AC$/, D: /2C$/ },
};

/** The key-value lab had the number 3 before 2024. */
const partsOfServiceTests = { A: /[34]A$/, B: /[34]B$/, C: /[34]C$/ };

/** Returns the pattern of the tests of these parts, for `go test -run`. */
export function patternOfParts(
  skeleton: CourseFolder['skeleton'],
  letters: readonly (string | undefined)[],
): string {
  return Object.entries(partsOfTests[skeleton])
    .flatMap(([letter, { source }]) => (letters.includes(letter) ? source : []))
    .join('|');
}

const isTest = ({ path }: SourceFile): boolean => path.endsWith('_test.go');
/** The course replaces these files when it grades, but some solutions extend them. */
const isSupport = (path: string): boolean => /(?:^|\/)(?:persister\.go$|raftapi\/|labgob\/)/.test(path);
const isOfTester = (file: SourceFile): boolean => isTest(file) || (isTester(file) && !isServiceServer(file));
/** The skeleton has this package, but students add their own fields and errors to it. */
const isServiceRpc = (path: string): boolean => /(?:^|\/)kvsrv1\/rpc\/[^/]+$/.test(path);
const packagesOf = ({ skeleton, root, source }: CourseFolder): string => (skeleton === 'mit' ? source : root);

/**
 * @param api selects the tests of the key-value lab
 * @throws LabError `usage` if the folder has no tests of that lab
 */
export async function readSkeleton(named: string, api?: ServiceApi): Promise<Skeleton> {
  return (await readWithCourse(named, api)).skeleton;
}

/** Returns the folders that have tests, relative to that of the Raft or the service. */
function foldersOfTests({ tests }: Pick<Skeleton, 'tests'>): string[] {
  return [...new Set(tests.map(({ name }) => dirname(name)))];
}

const remedy = "--skeleton takes your own copy of the course's repository, or the folder of its raft.go.";

/** Returns the suite of the Raft, or that of the service and then that of its package `rsm`. */
export async function skeletonSuites(named: string, api?: ServiceApi): Promise<[TestSuite, ...TestSuite[]]> {
  const withRemedy = (error: unknown): never => {
    if (!(error instanceof LabError)) throw error;
    throw usage(
      `${error.message.replace(/ Pass the folder.*/, '').replaceAll('--course', '--skeleton')} ${remedy}`,
    );
  };
  if (api === undefined) return [await readTestSuite(named).catch(withRemedy)];
  const raft = await readCourseFolder((await laterLabAt(named))?.raft ?? named).catch(withRemedy);
  const labs = (await laterLabsIn(dirname(raft.folder))).map(({ folder }) => folder);
  const service = join(dirname(raft.folder), serviceFolders[api]);
  if (!labs.includes(service)) {
    const other = labs.map((lab) => basename(lab)).find((lab) => Object.values(serviceFolders).includes(lab));
    throw usage(
      `There is no _test.go file in ${service}. ${other === undefined ? remedy : `For the course of that year, use --rubric ${other}.`}`,
    );
  }
  const read = (lab: string): Promise<TestSuite> => readTestSuite(lab).catch(withRemedy);
  const inner = labs.filter((lab) => lab !== service && isWithin(service, lab));
  return [await read(service), ...(await Promise.all(inner.map(read)))];
}

function testsIn(
  files: readonly SourceFile[],
  folder: string,
  parts: Readonly<Record<string, RegExp>>,
): Skeleton['tests'] {
  return files.filter(isTest).flatMap(({ path, text }) =>
    (withoutComments(text).match(/(?<=^func )Test\w+/gm) ?? []).flatMap((test) => {
      const name = join(relative(folder, dirname(path)), test);
      return Object.entries(parts).flatMap(([part, suffix]) => (suffix.test(test) ? { name, part } : []));
    }),
  );
}

async function readWithCourse(
  named: string,
  api: ServiceApi | undefined,
): Promise<{ skeleton: Skeleton; course: CourseFolder }> {
  const suites = await skeletonSuites(named, api);
  const [{ course, folder }] = suites;
  const ofRaft = await sourcesIn(course.folder, { withTests: api === undefined });
  const labs = suites.filter(({ isLaterLab }) => isLaterLab).map((lab) => lab.folder);
  const ofLabs = (await Promise.all(labs.map((lab) => sourcesIn(lab, { withTests: true })))).flat();
  const all = [...ofRaft, ...ofLabs.filter(isOfTester)];
  const tests = testsIn(all, folder, api === undefined ? partsOfTests[course.skeleton] : partsOfServiceTests);
  if (tests.length === 0)
    throw usage(
      `No test in ${folder} ends with its part, such as ${api === undefined ? '3A' : '4B'}. ${remedy}`,
    );
  const programs = (await sourcesIn(join(course.source, 'main'))).filter(({ path }) =>
    suites.some(({ servers }) => servers.includes(basename(path, '.go'))),
  );
  const given = all.filter(
    (file) => isTest(file) || isTester(file) || /\/(?:persister|util)\.go$/.test(file.path),
  );
  const labgob = await sourcesIn(join(course.source, 'labgob'));
  const imported = await importedFiles(
    course,
    [...all, ...programs],
    (each) => isWithin(packagesOf(course), each) && !labs.some((lab) => isWithin(lab, each)),
  );
  const sources = [...given, ...programs, ...labgob, ...imported];
  const files = Object.fromEntries(sources.map(({ path, text }) => [relative(course.root, path), text]));
  if (!course.isGenerated)
    for (const name of ['go.mod', 'go.sum'])
      files[name] = await readFile(join(course.root, name), 'utf8').catch(() => '');
  const skeleton = {
    digest: hash('sha256', JSON.stringify(files)).slice(0, 16),
    tests,
    files,
    raft: relative(course.root, course.folder),
    packages: relative(course.root, packagesOf(course)),
    prefix: importPath(course, packagesOf(course)),
    ...(api !== undefined && { service: { api, folder: relative(course.root, folder) } }),
  };
  return { skeleton, course };
}

/**
 * Returns the files of a folder from which `readSkeleton` reads the same skeleton. The instructor's Raft may be a
 * solution, so only its imports remain: they lead to the course's other packages.
 */
export async function publishedSkeleton(
  named: string,
  api?: ServiceApi,
): Promise<Pick<Skeleton, 'files' | 'raft'>> {
  const { skeleton, course } = await readWithCourse(named, api);
  const { files, raft } = skeleton;
  const imported = new Set(course.files.flatMap(({ text }) => importsOf(text).map(({ path }) => path)));
  const lines = [`package ${course.packageName}`, ...[...imported].map((path) => `import _ "${path}"`)];
  return { raft, files: { ...files, [join(raft, 'raft.go')]: `${lines.join('\n')}\n` } };
}

export interface Combination {
  /** The skeleton with the student's Raft and service, and with the packages that the student added. */
  readonly files: Files;
  /** The student's versions of the persister, `labgob` and `raftapi`, where their code differs from the skeleton's. */
  readonly changedSupport: Files;
  /** The names of the tester's files whose code differs in the student's folder. */
  readonly changedTester: readonly string[];
  /** The paths of the data's sources are relative to the combined module. */
  readonly data: CourseDataFiles | undefined;
}

export async function combine(skeleton: Skeleton, student: CourseFolder): Promise<Combination> {
  const { raft, packages, prefix } = skeleton;
  const { service } = student;
  // The packages of a workspace may lie outside the course's folder.
  const nameOf = (path: string): string =>
    isWithin(student.folder, path) && student.folder !== student.source
      ? join(relative(packages, raft), relative(student.folder, path))
      : relative(packagesOf(student), path).replaceAll(/(?<=^|\/)\.\.(?=\/|$)/g, 'outer');
  const placeOf = (path: string): string =>
    dirname(path) === student.folder ? join(raft, basename(path)) : join(packages, nameOf(path));
  const renamed = (name: string): string | undefined =>
    name.startsWith(`${student.module}/`) || workspaceFolder(student.workspace, name) !== undefined
      ? `${prefix}/${nameOf(importedFolder(student, student.folder, name))}`
      : undefined;
  const labs =
    service === undefined ? [] : foldersOfTests(skeleton).map((each) => join(service.folder, each));
  const ofLabs = (await Promise.all(labs.map((each) => sourcesIn(each, { withTests: true })))).flat();
  const code = student.files.filter(({ text }) => !testerCode.test(text));
  const serviceCode = ofLabs.filter((file) => !isTest(file) && !testerCode.test(file.text));
  const roots = [...code, ...serviceCode];
  const { [join(raft, 'util.go')]: util, ...given }: Record<string, string> = skeleton.files;
  const [own, changedSupport] = [new Map<string, string>(), new Map<string, string>()];
  for (const file of [...roots, ...(await importedFiles(student, roots))]) {
    const [path, text] = [placeOf(file.path), withImports(file.text, renamed)];
    if (isSupport(path) && codeOf(text) !== codeOf(given[path]))
      changedSupport.set(
        path,
        basename(path) === 'persister.go' ? withMissingFunctions(text, given[path]) : text,
      );
    // Some students add parameters for logging. The skeleton's network ignores them, as the lab's does.
    if (path in given && (callParameters.exec(text)?.[0].split(',').length ?? 0) > 3)
      given[path] = given[path]?.replace(callParameters, '$&, _ ...interface{}') ?? '';
    if (service !== undefined && isServiceRpc(path)) given[path] = text;
    else if (roots.includes(file) || Object.keys(given).every((other) => dirname(other) !== dirname(path)))
      own.set(path, text);
  }
  // A raft.go that was submitted alone may call DPrintf.
  const declared = code.flatMap(({ text }) => namesDeclaredIn(text));
  if (util !== undefined && !namesDeclaredIn(util).some((name) => declared.includes(name)))
    own.set(join(raft, 'skeleton-util.go'), util);
  const data = await dataFilesOf(student, serviceCode, service?.folder);
  const sources = (data?.sources ?? []).flatMap(({ path, folder }) => {
    const text = own.get(placeOf(path));
    return text === undefined || placeOf(path) in given ? [] : { path: placeOf(path), text, folder };
  });
  const changedTester = (
    service === undefined ? await sourcesIn(student.folder, { withTests: true }) : ofLabs
  )
    .filter((file) => isTester(file) && codeOf(file.text) !== codeOf(given[placeOf(file.path)] ?? file.text))
    .map(({ path }) => relative((service ?? student).folder, path));
  return {
    changedTester,
    data: data && { ...data, sources },
    files: { ...Object.fromEntries(own), ...given, ...(await moduleFiles(given, student)) },
    changedSupport: Object.fromEntries(changedSupport),
  };
}

const callParameters = /^func \(\w+ \*ClientEnd\) Call\([^)]*/m;

/** The skeleton's tester may call a method of the persister that the student has renamed or removed. */
function withMissingFunctions(own: string, given = ''): string {
  const nameOf = (code: string): string | undefined => /^func\s*(?:\([^)]*\))?\s*(\w+)/.exec(code)?.[1];
  const names = [undefined, ...declarationsOf(own).map(({ code }) => nameOf(code))];
  const missing = declarationsOf(given).filter(({ code }) => !names.includes(nameOf(code)));
  return [own, ...missing.map(({ code }) => code)].join('\n');
}

/** Adds the student's dependencies and later version of Go. */
async function moduleFiles(
  { 'go.mod': goMod, 'go.sum': goSum = '' }: Files,
  student: CourseFolder,
): Promise<Files> {
  const own = student.isGenerated ? generatedModule(student) : await readModule(student.root);
  if (goMod === undefined || own === undefined) return {};
  return { ...mergeModules({ 'go.mod': goMod, 'go.sum': goSum }, [own], []) };
}

function codeOf(text = ''): string {
  return withoutComments(text).replaceAll(/^import\s*(?:\([^)]*\)|.*)|\s/gm, '');
}

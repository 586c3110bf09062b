/** Finds the course's tests in a folder, and separates the student's code from the tester's. */
import { existsSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { usage } from '../../../support/lab-error.ts';
import {
  importedFolder,
  readCourseFolder,
  sourcesIn,
  withOwnPackages,
  type CourseFolder,
} from '../course-folder.ts';
import type { CourseDataFiles } from '../data-files.ts';
import { importsOf } from '../go-source.ts';
import { laterLabAt } from '../later-labs.ts';
import { dataFilesOf, isTester, isServiceServer } from '../overlay.ts';
import type { SourceFile } from '../../../formats/source-location.ts';

export interface TestSuite {
  /** The student's Raft. */
  readonly course: CourseFolder;
  /** The folder with the tests: that of the Raft, or of a later lab. */
  readonly folder: string;
  readonly isLaterLab: boolean;
  /** The files that the student wrote, in the Raft, in the services that the tests use, and in added packages. */
  readonly ownFiles: readonly SourceFile[];
  readonly data: CourseDataFiles | undefined;
  /** The programs in `main` that the tester starts as processes, as it has done since 2026. */
  readonly servers: readonly string[];
}

/** @throws LabError `usage` if the folder has no tests */
export async function readTestSuite(named: string, top?: string): Promise<TestSuite> {
  const lab = await laterLabAt(named);
  const course = await readCourseFolder(lab?.raft ?? named, top);
  // The Raft's path may have been resolved, and Go needs all paths in the same spelling.
  const folder = lab === undefined ? course.folder : join(course.folder, relative(lab.raft, lab.folder));
  const files = await sourcesIn(folder, { withTests: true });
  if (!files.some(({ path }) => path.endsWith('_test.go')))
    throw usage(`There is no _test.go file in ${named}.`);
  const services = lab === undefined ? [] : await servicesUsedBy(folder, course);
  const quoted = files.flatMap(({ text }) => text.match(/(?<=")\w+(?=")/g) ?? []);
  const startsProcesses = (await sourcesIn(join(course.source, 'tester1'))).some(({ text }) =>
    importsOf(text).some(({ path }) => path === 'os/exec'),
  );
  const isServer = (name: string): boolean => existsSync(join(course.source, 'main', `${name}.go`));
  const servers = startsProcesses ? [...new Set(quoted)].filter(isServer) : [];
  if (startsProcesses && servers.length === 0)
    throw usage(`The tester starts its servers from ${join(course.source, 'main')}, which lacks them.`);
  const ownServices = services.filter((file) => !isTester(file) || isServiceServer(file));
  const ownFiles = await withOwnPackages(course, [
    ...course.files.filter((file) => !isTester(file) && basename(file.path) !== 'persister.go'),
    ...ownServices,
  ]);
  const data = await dataFilesOf(course, ownServices, folder);
  return { course, folder, isLaterLab: lab !== undefined, ownFiles, data, servers };
}

/** Returns the files of a lab, and of the other labs' packages that it imports, directly or not. */
async function servicesUsedBy(lab: string, course: CourseFolder): Promise<SourceFile[]> {
  const files: SourceFile[] = [];
  const folders = new Set([lab]);
  for (const folder of folders)
    for (const file of await sourcesIn(folder)) {
      files.push(file);
      for (const { path } of importsOf(file.text)) {
        const imported = importedFolder(course, folder, path);
        if (/^(?:rsm|kvraft|kvsrv|shard)/.test(relative(course.source, imported))) folders.add(imported);
      }
    }
  return files;
}

/** Says why a test runs only if the user selects it. Returns undefined for the tests that always run. */
export function whyOptional({ course, isLaterLab }: TestSuite, test: string): string | undefined {
  const isTinyKv = course.skeleton === 'tinykv';
  if (test.startsWith('TestChallenge')) return "the course's challenges are optional";
  if (isTinyKv && test.endsWith('3A')) return 'project 3 comes after Raft';
  const needsSnapshots = isTinyKv ? test.endsWith('2C') : !isLaterLab && test.includes('Snapshot');
  return needsSnapshots && !course.hasSnapshots ? 'your Raft has no snapshots yet' : undefined;
}

/** Finds the key-value lab of MIT's course: a service with its own clerks, on the student's Raft. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import {
  type CourseFolder,
  type Service,
  readCourseFolder,
  sourcesIn,
  withOwnPackages,
} from './course-folder.ts';
import { importsOf, namesDeclaredIn } from './go-source.ts';
import type { ServiceApi } from '../../formats/recording/source-map.ts';
import type { Topic } from '../../scenario/topics.ts';

export type ServiceCourse = CourseFolder & { readonly service: Service };

export const serviceRemedy =
  "Keep the course's signatures of StartKVServer, MakeClerk and the clerk's methods.";

export const raftFolders = ['raft1', 'raft'];
export const serviceFolders: Readonly<Record<ServiceApi, string>> = {
  versioned: 'kvraft1',
  append: 'kvraft',
};

/** The letters of the parts. Part A of the API with versions is the package `rsm`, which has no clerks. */
export const topicsOfParts: Readonly<Record<ServiceApi, Partial<Record<string, Topic>>>> = {
  append: { a: 'kv', b: 'kv-snapshots' },
  versioned: { b: 'kv', c: 'kv-snapshots' },
};

/** Returns undefined unless the folder has a service, and its Raft is beside it. */
export async function serviceAt(folder: string): Promise<ServiceCourse | undefined> {
  const name = basename(resolve(folder));
  if (!Object.values(serviceFolders).includes(name)) return undefined;
  for (const raft of raftFolders.map((each) => resolve(folder, '..', each))) {
    const found = existsSync(join(raft, 'raft.go'))
      ? await serviceOn(await readCourseFolder(raft), [name])
      : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Returns the Raft with the service that imports it, if there is one. */
export async function serviceOn(
  course: CourseFolder,
  names = Object.values(serviceFolders),
): Promise<ServiceCourse | undefined> {
  for (const folder of names.map((name) => join(dirname(course.folder), name))) {
    const own = await sourcesIn(folder);
    const declared = own.flatMap(({ text }) => namesDeclaredIn(text));
    if (!declared.includes('StartKVServer') || !declared.includes('MakeClerk')) continue;
    const files = await withOwnPackages(course, own);
    const imported = files.flatMap(({ text }) => importsOf(text).map(({ path }) => basename(path)));
    const api = imported.includes('tester1') ? 'versioned' : 'append';
    if (imported.includes(basename(course.folder))) return { ...course, service: { folder, api, files } };
  }
  return undefined;
}

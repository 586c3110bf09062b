/** Finds the labs of MIT's course that build a service on the student's Raft. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { describeNode, nodeSpec } from '../../cluster/node-spec.ts';
import { sourcesIn } from './course-folder.ts';
import { importsOf } from './go-source.ts';
import { raftFolders, serviceAt } from './service-folder.ts';

/** The labs' folders in all years, relative to `src`, in the order of the course. */
const labFolders = [
  'kvraft1/rsm',
  'kvraft/rsm',
  'rsm',
  'kvraft1',
  'kvraft',
  'shardmaster',
  'shardctrler',
  'shardkv1',
  'shardkv',
];
/** The depth of `src/shardkv1/shardgrp/shardrpc`. */
const depthMax = 3;

interface LaterLab {
  /** The folder with the lab's tests. */
  readonly folder: string;
  /** The folder of the Raft that the lab uses. */
  readonly raft: string;
}

/** Returns the labs in `source` that have tests. The paths are relative if `source` is. */
export async function laterLabsIn(source: string): Promise<LaterLab[]> {
  const rafts = raftFolders.filter((name) => existsSync(join(source, name, 'raft.go')));
  if (rafts[0] === undefined) return [];
  const labs: LaterLab[] = [];
  for (const folder of labFolders.map((name) => join(source, name))) {
    const files = await sourcesIn(folder, { withTests: true });
    const imported = files.flatMap(({ text }) => importsOf(text).map(({ path }) => basename(path)));
    const raft = rafts.find((name) => imported.includes(name)) ?? rafts[0];
    if (files.some(({ path }) => path.endsWith('_test.go'))) labs.push({ folder, raft: join(source, raft) });
  }
  return labs;
}

/** Returns the lab to which a folder belongs, such as `shardkv1` for `shardkv1/shardgrp`. */
export async function laterLabAt(folder: string): Promise<LaterLab | undefined> {
  if (existsSync(join(folder, 'raft.go'))) return undefined;
  let source = resolve(folder);
  for (let depth = 1; depth <= depthMax; depth++) {
    source = dirname(source);
    const labs = await laterLabsIn(source);
    const lab = labs.find((each) => relative(each.folder, folder).split(sep)[0] !== '..');
    if (lab !== undefined) return lab;
  }
  return undefined;
}

/** Whether `path` is in one of the labs that build on the course's Raft in the folder `raft`. Reads no file. */
export function isInLabOn(raft: string, path: string): boolean {
  const inSource = relative(dirname(raft), path);
  return raftFolders.includes(basename(raft)) && labFolders.some((lab) => inSource.startsWith(`${lab}/`));
}

/** The key-value lab counts even without the course's tests. */
export async function isLaterLab(folder: string): Promise<boolean> {
  return ((await laterLabAt(folder)) ?? (await serviceAt(folder))) !== undefined;
}

/** Names the code in the folder of a raft.go or of a later lab, for a verdict. */
export async function describeCourseCode(course: string): Promise<string> {
  if (!(await isLaterLab(course))) return describeNode(nodeSpec({ course }));
  return `the service in ${course === '.' ? 'this folder' : course}`;
}

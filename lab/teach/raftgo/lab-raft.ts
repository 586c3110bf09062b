/** The lab's own solution of the Raft lab. A service that fails on it too cannot blame its Raft. */
import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { ServiceCourse } from './service-folder.ts';
import { importPath } from './course-folder.ts';
import { labRoot } from '../../support/lab-root.ts';
import { namesDeclaredIn, namesTakenFrom, withoutUnusedCode, declarationsOf } from './go-source.ts';
import { textsOf } from './overlay.ts';

interface Layout {
  /** The import prefix of the course's packages. */
  readonly prefix: string;
  /** Until 2024, `Persister` and `ApplyMsg` were in the Raft's package. */
  readonly isOnePackage: boolean;
  readonly hasCondInstall: boolean;
}

const applyMsg = `
type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}
`;
/**
 * The `CondInstallSnapshot` method that the 2021 skeleton requires. It can accept every snapshot, because the
 * solution delivers snapshots and entries to the service in order.
 */
const condInstallSnapshot = `
func (rf *Raft) CondInstallSnapshot(term int, index int, snapshot []byte) bool { return true }
`;

export const labRaftFiles = ['raft', 'election', 'replication', 'snapshot'].map(
  (name) => `examples/mit/${name}.go`,
);

/** Returns the texts by their file names, in the layout of 2025. */
export async function readLabRaft(): Promise<Map<string, string>> {
  const files = new Map<string, string>();
  for (const path of labRaftFiles) files.set(basename(path), await readFile(join(labRoot, path), 'utf8'));
  return files;
}

export function inLayout(
  { prefix, isOnePackage, hasCondInstall }: Layout,
  name: string,
  text: string,
): string {
  const moved = text.replaceAll('"6.5840/', `"${prefix}/`);
  if (!isOnePackage) return moved;
  const older = moved
    .replaceAll(/\t".*\/(?:raftapi|tester1)"\n/g, '')
    .replace(') raftapi.Raft {', ') *Raft {')
    .replaceAll(/\b(?:raftapi|tester)\.(?=[A-Z])/g, '')
    .replace('persister.Save(', 'persister.SaveStateAndSnapshot(');
  if (name === 'raft.go') return older + applyMsg;
  return name === 'snapshot.go' && hasCondInstall ? older + condInstallSnapshot : older;
}

/** Replaces the student's Raft. What else the service uses from that package, such as a function for logging, remains. */
export async function onLabRaft(course: ServiceCourse): Promise<ServiceCourse> {
  const { folder, files, packageName, service } = course;
  const layout = {
    prefix: importPath(course, course.source),
    isOnePackage: service.api === 'append',
    hasCondInstall: true,
  };
  const added = [...(await readLabRaft())].map(([name, text]) => ({
    path: join(folder, `raft-lab-${name}`),
    text: inLayout(layout, name, text).replace(/(?<=^package )raft/m, packageName),
  }));
  const kept = withoutUnusedCode(
    textsOf(files),
    namesTakenFrom(packageName, textsOf(service.files)),
    textsOf(added).flatMap(namesDeclaredIn),
  );
  const methods = persisterMethods(course, textsOf(added).join());
  added.push({
    path: join(folder, 'raft-lab-methods.go'),
    text: [`package ${packageName}`, ...methods].join('\n'),
  });
  return { ...course, files: [...files.map(({ path }, at) => ({ path, text: kept[at] ?? '' })), ...added] };
}

/** Returns the added methods, such as `RaftStateSize`, that the service calls and that need only the lock and the Persister. */
function persisterMethods({ files, service }: ServiceCourse, labCode: string): string[] {
  return textsOf(files)
    .flatMap(declarationsOf)
    .map(({ code }) => code.replaceAll(/(?<=\.mu\.)R(?=Lock|Unlock)/g, ''))
    .filter((code) => {
      const [, receiver, name] = /^func\s*\((\w+) \*Raft\)\s*(\w+)/.exec(code) ?? [];
      return (
        receiver !== undefined &&
        !labCode.includes(`*Raft) ${name}(`) &&
        textsOf(service.files).some((text) => text.includes(`.${name}(`)) &&
        namesTakenFrom(receiver, [code]).every((field) => field === 'mu' || field === 'persister')
      );
    });
}

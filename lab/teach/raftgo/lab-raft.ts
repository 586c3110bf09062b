/** The lab's own solution of the Raft lab. A service that fails on it too cannot blame its Raft. */
import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { ServiceCourse } from './service-folder.ts';
import { importPath, sourcesIn } from './course-folder.ts';
import { labRoot } from '../../support/lab-root.ts';
import {
  declarationsOf,
  identifiersIn,
  namesDeclaredIn,
  namesTakenFrom,
  withoutUnusedCode,
  withoutUnusedImports,
} from './go-source.ts';
import { type RaftAdditions, raftAdditions } from './raft-additions.ts';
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

/** If this variable is set, the lab's Raft sends its snapshot on `applyCh` after a restart, as some services expect. */
export const deliversAtStart = 'RAFT_LAB_DELIVERS_SNAPSHOT';

/** Replaces the student's Raft. What else the service uses from that package, such as a function for logging, remains. */
export async function onLabRaft(course: ServiceCourse): Promise<ServiceCourse> {
  const { folder, files, packageName, service, source } = course;
  const layout = {
    prefix: importPath(course, source),
    isOnePackage: service.api === 'append',
    hasCondInstall: true,
  };
  const lab = [...(await readLabRaft())].map(([name, text]) => ({
    path: join(folder, `raft-lab-${name}`),
    text: inLayout(layout, name, text).replace(/(?<=^package )raft/m, packageName),
  }));
  const raft = textsOf(files);
  const additions = raftAdditions(
    { raft, api: textsOf(await sourcesIn(join(source, 'raftapi'))), service: textsOf(service.files) },
    textsOf(lab).join(),
  );
  const methods = additions.methods.flatMap((code, at) => {
    const text = raft[at] ?? '';
    const head = text.slice(0, declarationsOf(text)[0]?.start);
    const path = join(folder, `raft-lab-methods-${at}.go`);
    return code === '' ? [] : { path, text: withoutUnusedImports(withNames(head + code, additions)) };
  });
  const added = [
    ...lab.map(({ path, text }) => ({ path, text: withAdditions(text, additions) })),
    ...methods,
  ];
  const kept = withoutUnusedCode(
    raft,
    [
      'init',
      ...namesTakenFrom(packageName, textsOf(service.files)),
      ...[...additions.methods, ...additions.messageFields].flatMap(identifiersIn),
    ],
    textsOf(added).flatMap(namesDeclaredIn),
  );
  return { ...course, files: [...files.map(({ path }, at) => ({ path, text: kept[at] ?? '' })), ...added] };
}

function withAdditions(text: string, additions: RaftAdditions): string {
  const { messageFields, onCommand, onSnapshot, leaderHint } = additions;
  const { atStart, inNewTerm } = leaderHint ?? {};
  /** The lines that are inserted after each of these ends of a line. */
  const insertions: Record<string, readonly string[]> = {
    '\t"math/rand"': ['"os"'],
    '\trf.commitIndex, rf.lastApplied = rf.snapshotIndex, rf.snapshotIndex': [
      `if os.Getenv("${deliversAtStart}") != "" { rf.lastApplied = 0 }`,
      `rf.leaderId = ${atStart ?? 0}`,
    ],
    '\tSnapshotIndex int': messageFields,
    '.Command': onCommand,
    'true, rf.snapshot': onSnapshot,
    '\tmatchIndex  []int': ['leaderId int'],
    '\trf.role = follower': ['rf.leaderId = args.LeaderId'],
    '\trf.role = leader': ['rf.leaderId = rf.me'],
    ...(inNewTerm !== undefined && {
      '\trf.currentTerm++': [`rf.leaderId = ${inNewTerm}`],
      'term, nobody, follower': [`rf.leaderId = ${inNewTerm}`],
    }),
  };
  const lines = text.split('\n').flatMap((line) => {
    const [, inserted = []] = Object.entries(insertions).find(([end]) => line.endsWith(end)) ?? [];
    return [line, ...inserted.map((each) => `\t${each}`)];
  });
  return withNames(lines.join('\n'), additions);
}

/** Renames the fields that the service reads, in their uses, their declarations and the literal in `Make`. */
function withNames(text: string, { exported }: RaftAdditions): string {
  return text.replaceAll(
    /(?<=\brf\.)\w+|(?<=^\t)\w+(?= +[\w*[])|\w+(?=: )/gm,
    (name) => exported.get(name) ?? name,
  );
}

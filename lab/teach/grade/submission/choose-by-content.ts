/** Chooses among the candidates in one folder. Content decides; names only give the order in which work is tried. */
import { basename, dirname, relative } from 'node:path';
import { isInLabOn } from '../../raftgo/later-labs.ts';
import { byRank, type Candidate } from '../../sources/candidates.ts';
import { downloadNumber, isCalledOld } from '../../../hosts/project/file-names.ts';
import type { SubmissionFiles } from './selection.ts';
import { hasWork, haveSameCode } from './student-work.ts';
import type { VersionOf } from './versions.ts';

export const withoutWork = "none of the student's code";

/** Opening a candidate may read the whole submission. */
const openedMax = 20;

interface Ordered extends Candidate {
  /** How strongly the student has marked it as superseded. */
  readonly age: number;
}

/** Even a backup in the active version comes before an inactive one. */
const inactiveAge = 1_000;

/** Resolves with undefined if no candidate has a node, and none is unreadable. */
export async function chooseByContent(
  candidates: readonly Candidate[],
  open: (candidate: Candidate) => Promise<SubmissionFiles>,
  versionOf: VersionOf,
): Promise<SubmissionFiles | undefined> {
  const ordered = candidates.map((candidate) => withOrder(candidate, versionOf)).toSorted(byRank);
  const opened = new Map<Ordered, SubmissionFiles>();
  let best: readonly [Ordered, SubmissionFiles] | undefined;
  for (const candidate of ordered) {
    if (opened.size === openedMax || (best !== undefined && isSetAside(candidate, best[0]))) continue;
    const selection = await open(candidate);
    opened.set(candidate, selection);
    if (hasWork(selection)) best ??= [candidate, selection];
  }
  // An archive that cannot be read may have the work, so neither a backup nor a starter is graded in its place.
  const unread = [...opened].find(([, selection]) => isUnread(selection));
  if (unread !== undefined && (best === undefined || best[0].age > unread[0].age)) return unread[1];
  best ??= [...opened].find(([, { selectedFile }]) => selectedFile !== undefined);
  if (best === undefined) return undefined;

  const [chosen, selection] = best;
  const isRival = (other: Ordered): boolean => {
    const found = opened.get(other);
    if (found === undefined) return !isSetAside(other, chosen);
    return isUnread(found) ? byRank(other, chosen) <= 0 : hasWork(found) && !haveSameCode(found, selection);
  };
  const describe = (other: Ordered): string => {
    const whyOlder = other.age >= inactiveAge ? 'not the active version' : 'a backup';
    const reason = other.age > chosen.age ? whyOlder : describeContent(opened.get(other), selection);
    return reason === undefined ? other.entry.path : `${other.entry.path} (${reason})`;
  };
  const rest = ordered.filter((other) => other !== chosen && opened.get(other)?.isEmpty !== true);
  return {
    ...selection,
    others: [...selection.others, ...rest.map(describe)],
    rivals: [...(selection.rivals ?? []), ...rest.filter(isRival).map(({ entry }) => entry.path)],
  };
}

function describeContent(other: SubmissionFiles | undefined, chosen: SubmissionFiles): string | undefined {
  if (other === undefined) return undefined;
  if (isUnread(other)) return 'it cannot be read';
  if (!hasWork(other)) return withoutWork;
  return haveSameCode(other, chosen) ? 'the same code' : 'other code';
}

function isUnread({ selectedFile, isEmpty }: SubmissionFiles): boolean {
  return selectedFile === undefined && !isEmpty;
}

function withOrder(candidate: Candidate, versionOf: VersionOf): Ordered {
  const [, , ...place] = candidate.rank;
  const { path } = candidate.entry;
  const { number, isInactive } = versionOf(path);
  const age = path.split('/').filter(isCalledOld).length + (isInactive ? inactiveAge : 0);
  return { ...candidate, age, rank: [age, ...place, -number, -downloadNumber(path)] };
}

/** Whether the student has shown that `other` is not the one to grade, so that its content does not matter. */
function isSetAside(other: Ordered, chosen: Ordered): boolean {
  if (other.age > chosen.age) return true;
  const { path } = other.entry;
  // The Makefile of MIT's course leaves such an archive after each lab. Its tests of Raft never use a later lab's copy.
  if (chosen.kind === 'mit')
    return /^lab\w+-handin\./.test(basename(path)) || isInLabOn(dirname(chosen.entry.path), path);
  // A manifest or a Dockerfile says which of the code in its folder runs, unless a further download was saved there.
  const isInside = !relative(dirname(chosen.entry.path), path).startsWith('../');
  const isDownload = other.kind === 'archive' || downloadNumber(path) > downloadNumber(chosen.entry.path);
  const isSibling = dirname(path) === dirname(chosen.entry.path) && other.kind !== 'mit';
  return (
    (chosen.kind === 'manifest' || chosen.kind === 'dockerfile') && isInside && !isDownload && !isSibling
  );
}

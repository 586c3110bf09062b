/** The choice of releases up to 0.7.0. It is frozen, because the classes that they graded keep their grades. */
import type { Candidate } from '../../sources/candidates.ts';
import { someNames } from '../../../hosts/project/file-names.ts';
import type { SubmissionFiles } from './selection.ts';
import type { ManifestProblem } from './submission.ts';

/** Resolves with undefined if no candidate has a node, and none is unreadable. */
export async function chooseByName(
  groups: readonly (readonly Candidate[])[],
  open: (candidate: Candidate) => Promise<SubmissionFiles>,
): Promise<SubmissionFiles | ManifestProblem | undefined> {
  const archives = new Map<Candidate, SubmissionFiles>();
  for (const group of groups) {
    for (const candidate of group)
      if (candidate.kind === 'archive') archives.set(candidate, await open(candidate));
    const found = group.filter(
      (each) => each.kind !== 'archive' || archives.get(each)?.selectedFile !== undefined,
    );
    if (found.length > 1) {
      const paths = someNames(found.map(({ entry }) => entry.path));
      return { problem: `there are several nodes, ${paths}. Submit only one`, cause: 'lab' };
    }
    for (const chosen of found) {
      const selection = archives.get(chosen) ?? (await open(chosen));
      const rest = groups.flat().filter((other) => other !== chosen && archives.get(other)?.isEmpty !== true);
      return { ...selection, others: [...selection.others, ...rest.map(described)] };
    }
    const unread = [...archives.values()].find(({ isEmpty }) => !isEmpty);
    if (unread !== undefined) return unread;
  }
  return undefined;
}

function described({ entry, flaw }: Candidate): string {
  return flaw === undefined ? entry.path : `${entry.path} (${flaw})`;
}

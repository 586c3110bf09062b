/** `raft-lab grade merge`: the folders of several gradings become one class. Their journals are all it needs. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { usage } from '../../support/lab-error.ts';
import type { GradedClass } from '../work/journal-lines.ts';
import type { Grade } from '../score/grade.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import { journalName } from '../work/journal.ts';
import { gather, readGradedFolder, type GradedFolder } from './gather.ts';

/**
 * @param out a class that is there already goes on
 * @throws LabError `usage` if the folders hold no parts of one class
 */
export async function merge(
  [first, ...others]: readonly [string, ...string[]],
  out: string,
  say: (line: string) => void,
): Promise<readonly Grade[]> {
  const read = (folder: string) => readGradedFolder(folder, say);
  const parts = [await read(first), ...(await Promise.all(others.map(read)))] as const;
  const before = existsSync(join(out, journalName)) ? await read(out) : undefined;
  const gradedClass = joinClasses(before === undefined ? parts : [before, ...parts], say);
  return gather(gradedClass, parts, out, say);
}

/**
 * Joins the parts of a class, in the order of the submissions' names. If a submission differs between two
 * folders, the later folder counts.
 * @throws LabError `usage` if they were not graded alike
 */
function joinClasses(
  parts: readonly [GradedFolder, ...GradedFolder[]],
  say: (line: string) => void,
): GradedClass {
  const [{ folder: first, gradedClass }] = parts;
  const { cluster, rubric } = gradedClass;
  const submissions = new Map<string, SubmissionRecord>();
  for (const { folder, gradedClass: other } of parts) {
    if (other.rubric.digest !== rubric.digest)
      throw usage(
        `${first} and ${folder} were graded by different rubrics. Grade into one of them again with the rubric of the other; runs that both rubrics have are kept. If different versions of the lab began them, grade into both again with --regrade.`,
      );
    if (other.cluster !== cluster)
      throw usage(
        `${first} was graded with --cluster ${cluster}, and ${folder} with --cluster ${other.cluster}. Grade into one of them again as into the other.`,
      );
    for (const one of other.submissions) {
      const before = submissions.get(one.id);
      if (before !== undefined && before.digest !== one.digest)
        say(`${one.id} was graded in two versions. That in ${folder} counts.`);
      submissions.set(one.id, one);
    }
  }
  const inOrder = [...submissions.values()].toSorted((a, b) =>
    Buffer.compare(Buffer.from(a.id), Buffer.from(b.id)),
  );
  return { cluster, rubric, submissions: inOrder };
}

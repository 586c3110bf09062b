import { join } from 'node:path';
import { LabError, messageOf, usage } from '../../lab-error.ts';
import { contentOf, type GradedClass, type JobLine } from '../work/journal-lines.ts';
import { journalName } from '../work/journal.ts';
import { readSignedLines } from '../work/signed-lines.ts';
import { journalKey } from '../work/journal-key.ts';

/** A folder that `raft-lab grade` has written, as its journal tells it. */
export interface Part {
  readonly folder: string;
  readonly gradedClass: GradedClass;
  readonly jobs: readonly JobLine[];
}

/** @throws LabError `usage` if the folder has no line that this user's key signed */
export async function readPart(folder: string, say: (line: string) => void): Promise<Part> {
  const path = join(folder, journalName);
  const key = await journalKey();
  const { lines, foreign } = await readSignedLines(path, key).catch((cause: unknown) => {
    throw new LabError(
      'usage',
      `${folder} holds no grades: ${messageOf(cause)}. Name folders that raft-lab grade has written, each the --out of a share.`,
      { cause },
    );
  });
  if (lines.length === 0 && foreign > 0)
    throw usage(
      `${path} is signed with another key. Merge as the user who graded, on the same machine, or grade and merge with one RAFT_LAB_JOURNAL_KEY (docs/grading.md).`,
    );
  if (foreign > 0)
    say(`${foreign} lines of ${path} do not count: the grader whose key this is did not sign them.`);
  const { gradedClass, jobs } = contentOf(lines);
  if (gradedClass === undefined)
    throw usage(
      `${path} does not say what was graded: its grading was broken off early, or an earlier version of the lab wrote it. Grade into ${folder} again; what is done there is kept.`,
    );
  return { folder, gradedClass, jobs };
}

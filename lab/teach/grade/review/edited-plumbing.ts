/** Marks a starter that may have lost points because the lab replaced plumbing that its code needs. */
import { someNames } from '../../../hosts/project/file-names.ts';
import type { Grade } from '../score/grade.ts';
import { plumbingIn, type SubmissionProgress } from '../work/job.ts';
import type { Doubt } from './doubt.ts';

export function editedPlumbing(progress: SubmissionProgress, { parts }: Grade): Doubt[] {
  const edited = plumbingIn(progress)?.edited ?? [];
  const items = parts.flatMap((part) =>
    part.items
      .filter(({ earned, maximum, status }) => earned < maximum && status.state !== 'not-attempted')
      .map(({ name }) => `${part.name}/${name}`),
  );
  if (edited.length === 0 || items.length === 0) return [];
  const reason = `The code lost points with the lab's ${someNames(edited)}, which the student had changed. To test it as submitted, grade it with --clock real and a new --out.`;
  return [{ kind: 'edited-plumbing', reason, items }];
}

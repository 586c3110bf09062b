import type { Grade } from '../score/grade.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import type { Doubt } from './doubt.ts';

/** If the lab may have graded the wrong files, every point is in doubt. */
export function doubtfulChoice({ doubt }: SubmissionRecord, { parts }: Grade): Doubt[] {
  const items = parts.flatMap((part) => part.items.map(({ name }) => `${part.name}/${name}`));
  return doubt === undefined ? [] : [{ kind: 'doubtful-choice', reason: doubt, items }];
}

import { olderPythonRemark } from '../../../hosts/project/older-python.ts';
import type { Grade } from '../score/grade.ts';
import { finalOutcome, type SubmissionProgress } from '../work/job.ts';
import type { Doubt } from './doubt.ts';

/** Code that passes in the tutorial's page must not fail because the grader has an older Python. */
export function olderPython(progress: SubmissionProgress, { parts }: Grade): Doubt[] {
  const built = finalOutcome(progress, 'prepare');
  const python = built?.verdict === 'pass' ? built.python : undefined;
  const items = parts.flatMap((part) =>
    part.items
      .filter(({ earned, points, status }) => earned < points && status.state !== 'pending')
      .map(({ name }) => `${part.name}/${name}`),
  );
  if (python === undefined || items.length === 0) return [];
  const remark = olderPythonRemark([...progress.values()], () => python);
  if (remark === undefined) return [];
  const reason = `${remark} To find out, grade it with that version as python3, into another --out.`;
  return [{ kind: 'older-python', reason, items }];
}

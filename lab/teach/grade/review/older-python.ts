import { laterPythonError } from '../../../hosts/project/later-python-error.ts';
import { describeOlder, toolchains } from '../../../hosts/project/toolchains.ts';
import type { Grade } from '../score/grade.ts';
import { finalOutcome, type SubmissionProgress } from '../work/job.ts';
import type { Doubt } from './doubt.ts';

/** A stored record that names its Python was graded without a control, so its failures may be the machine's. */
export function olderPython(progress: SubmissionProgress, { parts }: Grade): Doubt[] {
  const built = finalOutcome(progress, 'prepare');
  const python = built?.verdict === 'pass' ? built.python : undefined;
  const older = python && describeOlder(toolchains.python, `Python ${python}`);
  const error = older && laterPythonError([...progress.values()]);
  const items = parts.flatMap((part) =>
    part.items
      .filter(({ earned, points, status }) => earned < points && status.state !== 'pending')
      .map(({ name }) => `${part.name}/${name}`),
  );
  if (error === undefined || items.length === 0) return [];
  const reason = `${older} That may explain the ${error}. Install the required version, and add --regrade.`;
  return [{ kind: 'older-python', reason, items }];
}

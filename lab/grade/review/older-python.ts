import { pagePython } from '../../support/page-python.ts';
import type { Grade } from '../score/grade.ts';
import { finalOutcome, type SubmissionProgress } from '../work/job.ts';
import type { Doubt } from './doubt.ts';

/** How Python rejects the syntax, annotations and library functions of a later version. */
const laterFeature =
  /\b(?:(?:Syntax|Import|ModuleNotFound|Name)Error|AttributeError(?=: (?:module|type object|'int'))|TypeError(?=: .{0,80}(?:for \||keyword argument|'type' object)))/;

/** Code that passes in the tutorial's page must not fail because the grader has an older Python. */
export function olderPython(progress: SubmissionProgress, { parts }: Grade): Doubt[] {
  const built = finalOutcome(progress, 'prepare');
  const python = built?.verdict === 'pass' ? built.python : undefined;
  if (python === undefined || python.localeCompare(pagePython, 'en', { numeric: true }) >= 0) return [];
  const items = parts.flatMap((part) =>
    part.items
      .filter(({ earned, points, status }) => earned < points && status.state !== 'pending')
      .map(({ name }) => `${part.name}/${name}`),
  );
  const error =
    items.length === 0
      ? undefined
      : laterFeature.exec(JSON.stringify([...progress.values()]).replaceAll('\\n', '\n'))?.[0];
  if (error === undefined) return [];
  const reason = `The code raised ${error} in Python ${python}, but may work in Python ${pagePython}, which the tutorial's page runs. To find out, grade it with that version as python3, into another --out.`;
  return [{ kind: 'older-python', reason, items }];
}

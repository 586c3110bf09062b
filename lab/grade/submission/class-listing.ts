/** What the lab took for each student's submission, and what it passed over, as lines for the terminal. */

import type { FoundClass } from './find-submissions.ts';
import type { ReadSubmission } from './read-submission.ts';

/**
 * One line for each plain submission. What needs a look comes after them, where it is still on the screen.
 * @param namesMax of the entries that are passed over for one reason
 */
export function classListing(
  { submissions, passedOver, lookalikes, reading }: FoundClass,
  namesMax = Infinity,
): string[] {
  const readable = submissions.filter(({ manifest }) => !('problem' in manifest));
  const withCause = (cause: 'lab' | undefined) =>
    submissions.filter(({ manifest }) => 'problem' in manifest && manifest.cause === cause);
  const reasons = [...Map.groupBy(passedOver, ({ reason }) => reason)];

  return [
    ...section('Submissions', readable.filter(({ selection }) => selection === undefined).map(takenLines)),
    ...section(
      'Submissions in which the lab had to choose',
      readable.filter(({ selection }) => selection !== undefined).map(takenLines),
    ),
    ...section(
      'Submissions without a usable node, which earn no points',
      withCause(undefined).map(problemLines),
    ),
    ...section('Submissions that cannot be graded as they are', withCause('lab').map(problemLines)),
    ...section(
      'Graded separately, but named like one student',
      lookalikes.map((names) => [names.join(', ')]),
    ),
    ...section(
      'Passed over',
      reasons.map(([reason, entries]) => [
        `${reason}:`,
        ...entries.slice(0, namesMax).map(({ name }) => `  ${name}`),
        ...(entries.length > namesMax ? [`  and ${entries.length - namesMax} more; --list shows all`] : []),
      ]),
      passedOver.length,
    ),

    ...(reading === undefined ? [] : [reading]),
    ...(reading === undefined && readable.length === 1 && withCause(undefined).length > 0
      ? ['If these are the folders of one student, pass --single.']
      : []),
  ];
}

function section(title: string, items: readonly (readonly string[])[], count = items.length): string[] {
  return count === 0 ? [] : [`${title} (${count}):`, ...items.flat().map((line) => `  ${line}`)];
}

/** The path of the taken file begins with the submission's id. */
function takenLines({ id, taken = id, selection }: ReadSubmission): string[] {
  return selection === undefined ? [taken] : [id, ...selection.map((line) => `  ${line}`)];
}

function problemLines({ id, manifest, selection = [] }: ReadSubmission): string[] {
  const [problem = ''] = 'problem' in manifest ? manifest.problem.split('\n') : [];
  return [`${id}: ${problem.replaceAll(/\p{Cc}/gu, '?')}`, ...selection.map((line) => `  ${line}`)];
}

/** Formats, for the terminal, which submission was found for each student and which entries were ignored. */

import type { FoundClass } from './find-submissions.ts';
import type { ReadSubmission } from './read-submission.ts';
import type { Student } from './submission.ts';

/**
 * Returns the lines of the listing. Ordinary submissions come first, one per line. Those that need attention
 * come last, so that they stay on the screen.
 * @param namesMax how many ignored files or folders to list for each reason
 */
export function classListing(
  { submissions, absent, ignored, lookalikes, layoutNote }: FoundClass,
  namesMax = Infinity,
): string[] {
  const readable = submissions.filter(({ manifest }) => !('problem' in manifest));
  const withCause = (cause: 'lab' | undefined) =>
    submissions.filter(({ manifest }) => 'problem' in manifest && manifest.cause === cause);
  const reasons = [...Map.groupBy(ignored, ({ reason }) => reason)];

  return [
    ...section('Submissions', readable.filter(({ selection }) => selection === undefined).map(selectedLines)),
    ...section(
      'Submissions with several candidates',
      readable.filter(({ selection }) => selection !== undefined).map(selectedLines),
    ),
    ...section(
      'Submissions whose grades will await a review, unless you remove the files that should not count',
      submissions.flatMap(({ doubt }) => (doubt === undefined ? [] : [[doubt]])),
    ),
    ...section(
      'Submissions without a usable node, which earn no points',
      withCause(undefined).map(problemLines),
    ),
    ...section('Submissions that cannot be graded as they are', withCause('lab').map(problemLines)),
    ...section(
      'Graded separately, although the names suggest one student',
      lookalikes.map((names) => [names.join(', ')]),
    ),
    ...section(
      'Students without a submission, who get no row in the gradebook',
      absent.map(({ name, id, email }) => [[name, id, email].filter(Boolean).join(', ')]),
    ),
    ...section(
      'Ignored',
      reasons.map(([reason, entries]) => [
        `${reason}:`,
        ...entries.slice(0, namesMax).map(({ name }) => `  ${name}`),
        ...(entries.length > namesMax ? [`  and ${entries.length - namesMax} more; --list shows all`] : []),
      ]),
      ignored.length,
    ),

    ...(layoutNote === undefined ? [] : [layoutNote]),
    ...(layoutNote === undefined && readable.length === 1 && withCause(undefined).length > 0
      ? ['If these are the folders of one student, pass --single.']
      : []),
  ];
}

function section(title: string, items: readonly (readonly string[])[], count = items.length): string[] {
  return count === 0 ? [] : [`${title} (${count}):`, ...items.flat().map((line) => `  ${line}`)];
}

/**
 * Returns the lines for one submission. Normally this is just the path of the selected file, which already
 * starts with the submission's id.
 */
function selectedLines({ id, selectedFile = id, selection, students }: ReadSubmission): string[] {
  return selection === undefined
    ? [withStudents(selectedFile, students)]
    : [withStudents(id, students), ...selection.map((line) => `  ${line}`)];
}

function problemLines({ id, manifest, selection = [], students }: ReadSubmission): string[] {
  const [problem = ''] = 'problem' in manifest ? manifest.problem.split('\n') : [];
  return [
    `${withStudents(id, students)}: ${problem.replaceAll(/\p{Cc}/gu, '?')}`,
    ...selection.map((line) => `  ${line}`),
  ];
}

/** Adds the students that the path does not name already. */
function withStudents(path: string, students: readonly Student[] = []): string {
  const names = students.map(({ name, id, email }) => name || email || id);
  return names.every((name) => path.normalize().includes(name)) ? path : `${path} (${names.join(', ')})`;
}

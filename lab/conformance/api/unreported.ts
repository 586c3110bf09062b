/** Skips a check of a store that does not report something, and asks only for what every adapter can supply. */
import { nothingToFix } from '../../support/check-outcome.ts';
import { SkipError } from './mismatch.ts';

/** The fields of a status that a YAML adapter can select. */
const selectable = [
  'role',
  'leader',
  'term',
  'commitIndex',
  'appliedIndex',
  'lastLogIndex',
  'snapshotIndex',
  'snapshotsInstalled',
];

export function unreportedByAdapter(fields: readonly string[]): SkipError {
  const wanted = fields.filter((field) => selectable.includes(field));
  return wanted.length === 0
    ? new SkipError('unreported', 'this check is about a field of the node contract', nothingToFix)
    : new SkipError('unreported', `the adapter reports no ${wanted.join(', ')}`);
}

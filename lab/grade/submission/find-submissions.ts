import { join, relative, resolve } from 'node:path';
import { usage } from '../../support/lab-error.ts';
import { inParallel } from '../../cluster/network/in-parallel.ts';
import type { HandIn, PassedOver } from './class-entries.ts';
import { layoutOf } from './class-layout.ts';
import { looseKey } from './file-names.ts';
import { readSubmission, type ReadSubmission } from './read-submission.ts';
import { shareOf, type Share } from './share.ts';
import type { Submission } from './submission.ts';

export interface ClassOptions {
  /** The folder for grades; it may lie among the submissions, but in none of them. */
  readonly out: string;
  /** The place for unpacked archives and gathered files; `unpacked` in `out` by default. */
  readonly staging?: string;
  /** Only these submissions are read. */
  readonly share?: Share | undefined;
  /** The folder is one submission, whatever it looks like. */
  readonly single?: boolean | undefined;
}

export interface FoundClass {
  /** In the order of their names. */
  readonly submissions: readonly ReadSubmission[];
  /** Every entry of the class folder that is no part of a submission. */
  readonly passedOver: readonly PassedOver[];
  /** Entries that are graded separately, and whose names suggest one student. */
  readonly lookalikes: readonly (readonly string[])[];
  /** How the folder was interpreted, unless it is a plain class. */
  readonly reading: string | undefined;
}

const whole: Share = { number: 1, of: 1 };
/** Each submission that is being read has files open, of which a process may have a thousand. */
const readAtOnceMax = 32;

/**
 * Finds each student's submission in a folder or an archive (docs/submissions.md).
 * @throws LabError `usage` if there is nothing to grade
 */
export async function readClass(directory: string, options: ClassOptions): Promise<FoundClass> {
  const out = resolve(options.out);
  const { staging = join(out, 'unpacked'), share = whole, single = false } = options;
  const { handIns, passedOver, reading } = await layoutOf(directory, { out, staging, single });
  const submissions = await inParallel(
    readAtOnceMax,
    shareOf(handIns, share).map((handIn) => () => readSubmission(handIn, staging)),
  );
  const around = submissions.find((one) => !relative(one.directory, out).startsWith('..'));
  if (around !== undefined)
    throw usage(
      `${options.out} lies in the submission ${around.id}; name another place for the grades with --out.`,
    );
  return {
    ...{ submissions, reading, lookalikes: lookalikesAmong(handIns) },
    passedOver: [...passedOver, ...submissions.flatMap((one) => one.passedOver)],
  };
}

/** The submissions of `readClass` alone. */
export async function findSubmissions(
  directory: string,
  out: string,
  share?: Share,
): Promise<readonly Submission[]> {
  return (await readClass(directory, { out, share })).submissions;
}

function lookalikesAmong(handIns: readonly HandIn[]): readonly (readonly string[])[] {
  const names = handIns.map(([{ name }]) => name);
  return [...Map.groupBy(names, looseKey).values()].filter((alike) => alike.length > 1);
}

/** After a failed run: the lab looks for a small test of it, for a while. */
import { againCommand } from '../../support/lab-command.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { headline } from '../../results/report/headline.ts';
import type { ReproducerInfo } from '../../results/report/run-info.ts';
import { NodeNotTestable } from '../runner/learn-from.ts';
import type { LoneNode } from '../runner/lone-nodes.ts';
import { isShrinkable, shrinkRun } from './shrink-run.ts';
import { writeReproducer } from '../reproducer/reproducer.ts';
import { describeSteps } from '../report/describe-steps.ts';
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import type { Judgement } from '../../check/verdict.ts';

const searchMs = 30_000;

export interface SmallTestWish {
  /** For the small test. */
  readonly file: string;
  /** Plays it again. */
  readonly again?: string;
  /** Names the node in the file. */
  readonly record: NodeRecord;
  /** Ends the search; a run that was interrupted itself is not shrunk. */
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
  /** Takes the sentence that explains a search that could not be carried out. By default `say` does. */
  readonly onError?: (sentence: string) => void;
}

/** @returns undefined if there is none; the verdict does not depend on it */
export async function reproducerOfRun(
  judgement: Judgement,
  node: LoneNode,
  { file, again = againCommand(file), record, signal, say, onError = say }: SmallTestWish,
): Promise<ReproducerInfo | undefined> {
  if (signal.aborted || !isShrinkable(judgement)) return undefined;
  say(`FAIL ${headline(judgement).en}`);
  say(
    `Making a small test of it, for ${searchMs / 1_000} s at most. Ctrl-C goes on without; so does --no-shrink.`,
  );
  try {
    const shrunk = await shrinkRun(judgement, node, { record, signal, searchMs });
    if ('whyNot' in shrunk) {
      say(`There is none: ${shrunk.whyNot}.`);
      return undefined;
    }
    const { test } = shrunk;
    await writeReproducer(file, test);
    return { steps: describeSteps(test.steps), seen: test.seen, again };
  } catch (error) {
    // The run has its verdict already. An error does not show that no reproducer exists.
    onError(`The search for a reproducer could not be carried out: ${describeError(error)}`);
    return undefined;
  }
}

function describeError(error: unknown): string {
  if (error instanceof LabError || error instanceof NodeNotTestable) return error.message;
  const details = (error instanceof Error ? error.stack : undefined) ?? messageOf(error);
  return `the lab itself failed; please report this.\n${details}`;
}

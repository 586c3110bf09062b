/** Searches briefly for a reproducer, right after a run has failed. */
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { ReproducerInfo } from '../../results/report/run-info.ts';
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import { replayCommand } from '../../support/lab-command.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { describeSteps } from '../report/describe-steps.ts';
import { writeReproducer } from '../reproducer/reproducer.ts';
import { NodeNotTestable } from '../runner/node-not-testable.ts';
import { failedRun } from './failed-run.ts';
import { noReproducerLines } from './no-reproducer.ts';
import { shrinkRun } from './shrink-run.ts';

/**
 * The time limit of the search. It is shorter than the default of `replay --shrink`, because the user is
 * waiting for the run's report.
 */
const timeLimitMs = 30_000;

interface ReproducerOfRunOptions {
  /** Where the reproducer is written. */
  readonly file: string;
  /** The command that replays the file, for the report. */
  readonly again?: string;
  /** How the node was started. This is saved in the reproducer file. */
  readonly record: NodeRecord;
  /** Aborting this signal stops the search. If the signal is already aborted, the search does not start. */
  readonly signal: AbortSignal;
  /** Prints progress. */
  readonly logLine: (line: string, kind?: 'progress') => void;
  /** Receives the message if the search fails with an error. Default: `logLine`. */
  readonly onError?: (message: string) => void;
}

/**
 * Searches for a reproducer, writes it to `file`, and returns a description of it for the report. Returns
 * undefined if no reproducer is found. The search never changes the run's verdict.
 */
export async function reproducerOfRun(
  judgement: Judgement,
  node: BuiltNode,
  { file, again = replayCommand(file), record, signal, logLine, onError = logLine }: ReproducerOfRunOptions,
): Promise<ReproducerInfo | undefined> {
  if (signal.aborted) return undefined;
  const run = failedRun(judgement);
  if (typeof run === 'string') return undefined;
  logLine(
    `Searching for a reproducer for up to ${timeLimitMs / 1_000} s. Ctrl-C ends the search early; --no-shrink turns it off.`,
    'progress',
  );
  try {
    const shrunk = await shrinkRun(run, node, { record, signal, timeLimitMs });
    if ('reason' in shrunk) {
      const [reason, ...details] = noReproducerLines(shrunk);
      logLine(reason);
      if (details.length > 0) logLine(details.join('\n'), 'progress');
      return undefined;
    }
    const { reproducer } = shrunk;
    await writeReproducer(file, reproducer);
    return { steps: describeSteps(reproducer.steps), seen: reproducer.seen, again };
  } catch (error) {
    // The run already has its verdict, so the error is reported instead of thrown.
    onError(`The search for a reproducer failed: ${describeError(error)}`);
    return undefined;
  }
}

function describeError(error: unknown): string {
  if (error instanceof LabError || error instanceof NodeNotTestable) return error.message;
  const details = (error instanceof Error ? error.stack : undefined) ?? messageOf(error);
  return `this is a bug in the lab; please report it.\n${details}`;
}

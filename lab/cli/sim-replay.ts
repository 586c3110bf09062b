import { join } from 'node:path';
import { changedNode } from '../sim/changed-node.ts';
import { SimMessageCapture } from '../sim/sim-message-capture.ts';
import { simulate } from '../sim/sim-run.ts';
import { labCommand } from '../support/lab-command.ts';
import type { Row } from '../results/report/failure-screen.ts';
import { logLine } from './log-line.ts';
import { checkRun } from '../stages/check-run.ts';
import { printRun } from './report.ts';
import {
  describeReference,
  msPerSecond,
  replayCommand,
  runOptions,
  type SimCommandOptions,
} from './sim-options.ts';
import { replaceFile } from '../support/replace-file.ts';
import { createRunDirectory } from '../results/run-store/run-directory.ts';

/**
 * Simulates one seed, and stores and reports it like a run of a real cluster.
 * @param counts the totals of the campaign in which this seed failed
 */
export async function replay(
  options: SimCommandOptions,
  seed: number,
  counts: readonly Row[] = [],
): Promise<number> {
  const mutant = changedNode(options);
  const capture = new SimMessageCapture();
  const outcome = await simulate({ seed, ...runOptions(options) }, mutant, (cluster) =>
    cluster.onEvent((event, atNs) => capture.see(event, atNs)),
  );
  const { plan, history, finding, digest, virtualSeconds } = outcome;
  // The captured messages are added only for display in the report. The verdict was computed without them.
  const facts = { ...outcome.judgement.facts, messages: capture.passed };
  const judgement = { ...outcome.judgement, facts };
  const directory = await createRunDirectory(options.out, 'sim', plan);
  await replaceFile(
    join(directory.path, 'history.jsonl'),
    history.map((event) => `${JSON.stringify(event)}\n`).join(''),
  );
  const verdict = finding === undefined ? 'pass' : `${finding.property}: ${finding.message}`;
  logLine(`seed ${seed}, digest ${digest}: ${verdict}`, 'progress');
  const info = {
    runId: directory.runId,
    cluster: 'sim',
    node: mutant === undefined ? 'reference-core' : `reference-core (${mutant.name})`,
    tested: describeReference(options),
    directory: join(options.out, directory.runId),
    durationsMs: { start: 0, run: Math.round(virtualSeconds * msPerSecond) },
    replay: replayCommand(options, seed),
    command: labCommand,
    // The playground has no variants.
    ...(options.variant === undefined && {
      playground: `${labCommand} playground ${mutant === undefined ? '' : `--mutant ${mutant.name} `}--seed ${seed}`,
    }),
    notes: [`Simulated in virtual time. The digest of all events is ${digest}.`],
  } as const;
  await printRun(await checkRun({ plan, history }, info, { logLine }, judgement), {
    json: options.json,
    counts,
  });
  return outcome.exitCode;
}

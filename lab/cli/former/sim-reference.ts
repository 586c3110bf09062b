/** The alias `sim` on the reference node, whose internal state is checked too. */
import { describeNode } from '../../cluster/node-spec.ts';
import { listNames } from '../../conformance/report/describe-failure.ts';
import type { CampaignResult } from '../../sim/campaign/campaign.ts';
import { exitCodeOf } from '../../stages/result.ts';
import { campaignStage, invariantRunStage } from '../../sim/stages/campaign-stage.ts';
import { interruptSignal } from '../interrupt.ts';
import { logLine, printLine } from '../log-line.ts';
import { printCase } from '../print-failure.ts';
import { printRun } from '../report.ts';
import { runOptions, type SimCommandOptions } from './sim-options.ts';

export async function simReference(options: SimCommandOptions): Promise<number> {
  const { seed, firstSeed, seeds, workers, mutant, variant, out, json, verbose } = options;
  const program = { kind: 'reference', mutant, variant } as const;
  using interrupt = interruptSignal('stopping');
  const context = { out, logLine, signal: interrupt.signal };
  const shape = runOptions(options);
  if (seed !== undefined) {
    const onDigest = (line: string): void => logLine(line, 'progress');
    return await printRun(await invariantRunStage(program, context, { ...shape, seed }, { onDigest }), {
      json,
    });
  }
  const onProgress = (line: string): void => printCase(line, { verbose, json: true });
  const stage = await campaignStage(
    program,
    { ...context, onProgress },
    { ...shape, firstSeed, seeds, workers },
  );
  const { result, firstFailure } = stage.evidence;
  const totals = summary(result, describeNode({ program }));
  if (json) printLine(JSON.stringify(result, null, 2));
  else if (firstFailure === undefined) printLine(totals);
  else {
    printCase(totals, options);
    await printRun(firstFailure, { json, counts: [['seeds', describeSeeds(result)]] });
  }
  return exitCodeOf(stage);
}

function describeSeeds({ runs, failed, undecided, failures }: CampaignResult): string {
  const seeds = listNames(failures.map(({ seed }) => String(seed)));
  return `${runs} runs: ${runs - failed - undecided} passed, ${undecided} inconclusive, ${failed} failed (${seeds})`;
}

function summary(result: CampaignResult, node: string): string {
  const { runs, failed, undecided, wallSeconds, virtualSeconds, counters, neverSeen, failures } = result;
  const runsPerMinute = Math.round((runs / wallSeconds) * 60);
  const counterLines = Object.entries(counters).map(
    ([name, count]) => `  ${name.padEnd(30)} ${String(count).padStart(12)}`,
  );
  return [
    ...counterLines,
    '',
    `${runs} runs of ${node}, ${failed} failed, ${undecided} inconclusive; ${virtualSeconds} virtual seconds in ${wallSeconds} s, ${runsPerMinute} runs per minute.`,
    ...failures.slice(0, 10).map(({ property, replay: command }) => `${property}: ${command}`),
    ...(neverSeen.length === 0
      ? []
      : [`These situations occurred in none of the runs: ${neverSeen.join(', ')}. Try more seeds.`]),
  ].join('\n');
}

/** The stage `cluster`: default runs of `raft-lab test`. */
import { join } from 'node:path';
import { needsWholeRun } from '../../check/expected/compare-run.ts';
import { worthwhileRuns } from '../../check/notes/power-estimate.ts';
import { describeSurvived } from '../../check/survived.ts';
import { planOptionsForAdapter, unsupportedFaultsOf } from '../../cluster/adapters/load-adapter.ts';
import { reproducerOfRun } from '../../conformance/shrink/reproducer-of-run.ts';
import { randomSeed } from '../../formats/plan/generate/generate-plan.ts';
import { requestedPlan } from '../../formats/plan/generate/requested-plan.ts';
import { generatedKinds } from '../../formats/plan/plan.ts';
import { savedReproducerFile } from '../../grade/drill/saved-reproducers.ts';
import { testedNode } from '../../results/run-store/node-record.ts';
import { createRunDirectory } from '../../results/run-store/run-directory.ts';
import { runInto } from '../../results/run-store/stored-run.ts';
import { hasReplayableFaults, pinsOf } from '../../run/nemesis/pins.ts';
import { phaseLabels, Progress } from '../../run/progress.ts';
import { labCommand, replayCommand } from '../../support/lab-command.ts';
import { recordVerdict } from '../report.ts';
import { runStageResult } from './run-result.ts';
import { countOf, type ShowProgress, type StageContext, type StageResult } from './stage.ts';

/** The defaults of `raft-lab test`, for which docs/power.md gives the detection rate. */
const defaultRun = { nodes: 5, durationMs: 60_000, rate: 400 };

export async function runClusterStage(
  context: StageContext,
  showProgress: ShowProgress,
  firstSeed = randomSeed(),
): Promise<StageResult> {
  const runs = context.isThorough ? worthwhileRuns() : 1;
  let expectedFailures = 0;
  for (let run = 1; ; run += 1) {
    const label = runs === 1 ? '' : `run ${run} of ${runs}: `;
    const seed = run === 1 ? firstSeed : randomSeed();
    const result = await runOnce(context, seed, (text) => showProgress(`${label}${text}`));
    if (result.outcome !== 'passed' || runs === 1 || context.signal.aborted) return result;
    expectedFailures += result.expectedFailures ?? 0;
    if (run === runs)
      return { ...result, expectedFailures, summary: `${runs} runs passed; the last: ${result.summary}` };
  }
}

async function runOnce(
  context: StageContext,
  seed: number,
  showProgress: ShowProgress,
): Promise<StageResult> {
  const { record, out, expected, signal } = context;
  const node = await context.node();
  const leftOut = await unsupportedFaultsOf(record.speaks);
  const kinds = generatedKinds.filter((kind) => !leftOut.includes(kind));
  const wanted = { ...defaultRun, seed, kinds, ...(await planOptionsForAdapter(record.speaks)) };
  const { plan } = requestedPlan(wanted, { hasNemesisOption: false, hasTimeOption: false });
  const { runId, path } = await createRunDirectory(out, node.name, plan, record);
  const progress = new Progress();
  const { history, rest, durationsMs, failure, removed, interrupted } = await runInto(path, node, {
    plan,
    signal,
    clusterOptions: { env: node.env },
    keepGoing: needsWholeRun(expected),
    diskFaultsOptional: true,
    onEvent(event) {
      progress.see(event);
      const limit = progress.phase === 'faults' ? ` for ${plan.durationMs / 1_000} s` : '';
      showProgress(`${phaseLabels[progress.phase]}${limit}: ${countOf(progress.counts.ok, 'operation')}`);
    },
  });
  await removed;
  if (failure?.code === 'usage') throw failure;
  showProgress('checking the history');
  const directory = join(out, runId);
  const canReplay = hasReplayableFaults(pinsOf(history));
  const verdict = await recordVerdict(
    { plan, history, rest },
    {
      expected,
      info: {
        runId,
        cluster: node.kind,
        node: testedNode(record),
        directory,
        durationsMs,
        command: labCommand,
        replay: canReplay ? replayCommand(directory) : `${context.command} --stage cluster`,
        notes: interrupted
          ? ['The run was interrupted. The verdict covers the history up to that point.']
          : [],
      },
      shrink(judgement, onError) {
        const file = savedReproducerFile(out, 'cluster');
        return reproducerOfRun(judgement, node, { file, record, signal, logLine: showProgress, onError });
      },
    },
  );
  const { judgement, info, results } = verdict;
  if (judgement.verdict !== 'pass') return runStageResult(verdict, seed);
  const faults = judgement.facts.steps.filter(({ last }) => last.value.stage === 'over').length;
  const unsupported = {
    reason: 'this system does not guarantee that writes survive a power cut',
    remedy: `To inject them anyway, use ${labCommand} test --nemesis.`,
  };
  return {
    outcome: 'passed',
    exitCode: 0,
    summary: `${countOf(progress.counts.ok, 'operation')} on ${plan.voters.length} nodes under ${countOf(faults, 'fault')}`,
    expectedFailures: judgement.comparison?.expected.length,
    notTested: [
      ...leftOut.map((what) => ({ what, ...unsupported })),
      ...judgement.skipped.map(({ name, ...skip }) => ({ what: name, ...skip })),
    ],
    notes: [`The cluster survived ${describeSurvived(results.survived)}.`, ...(info.notes ?? [])],
  };
}

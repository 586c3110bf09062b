/**
 * Tests the reference node with checks of its internal state. Unlike the search, a campaign runs all of its seeds,
 * and passes only if they cover every situation that the simulator counts.
 */
import { join } from 'node:path';
import { concludeCheck, type CheckResult } from '../../check/check-result.ts';
import { fillRunDirectory } from '../../results/run-store/run-directory.ts';
import { runCampaign, type CampaignResult } from '../campaign/campaign.ts';
import type { SeedSummary } from '../campaign/seed-summary.ts';
import type { CampaignOptions } from '../campaign/workers.ts';
import { changedNode } from '../reference/changed-node.ts';
import { generateSimRun, type SimRunOptions } from '../sim-plan.ts';
import { referenceSimulator } from '../simulator/reference-simulator.ts';
import type { Reference } from '../simulator/simulator.ts';
import { countOf } from '../../support/count-of.ts';
import { replayCommand } from '../../support/lab-command.ts';
import { openOutput } from '../../support/make-folder.ts';
import { replaceFile } from '../../support/replace-file.ts';
import type { StageResult } from '../../stages/result.ts';
import type { CheckedRun } from '../../stages/run-result.ts';
import type { StageContext } from '../../stages/stage.ts';
import { fileStore, simulatedRecord } from './file-store.ts';
import type { TestedNode } from '../../stages/testbed/testbed.ts';
import { simulatedRunStage, type SimulatedRunOptions } from './simulated-run.ts';

interface CampaignEvidence {
  readonly result: CampaignResult;
  readonly firstFailure: StageResult<CheckedRun> | undefined;
}

const mode = { stalls: false, invariants: true };

function testedNodeOf(program: Reference): TestedNode {
  return { spec: { program, cluster: 'auto', env: {} }, program, kind: 'process' };
}

/** Runs one seed of a campaign. */
export function invariantRunStage(
  node: Reference,
  context: StageContext,
  run: SimRunOptions,
  options: Pick<SimulatedRunOptions, 'first' | 'onDigest'> = {},
): Promise<StageResult<CheckedRun>> {
  const simulation = { simulator: referenceSimulator(node), store: fileStore(testedNodeOf(node)) };
  return simulatedRunStage(simulation, context, generateSimRun(run).plan, {
    ...options,
    mode,
    shrink: false,
  });
}

/** Writes `sim-latest.json`, what a replay of each seed in it needs, and the reports of the first failed seed. */
export async function campaignStage(
  node: Reference,
  context: StageContext,
  options: Omit<CampaignOptions, 'mutant' | 'variant' | 'signal' | 'logLine'>,
): Promise<StageResult<CampaignEvidence>> {
  const { out, signal, onProgress: logLine = () => undefined } = context;
  // Rejects an unknown mutant or variant before a worker starts.
  changedNode(node);
  await openOutput(out);
  const folderOf = (seed: number): string => join(out, 'sim-latest', `seed-${seed}`);
  const runs = { ...options, mutant: node.mutant, variant: node.variant, signal, logLine };
  const { result, notPassed } = await runCampaign(runs, (seed) => replayCommand(folderOf(seed)));
  for (const { seed } of [...result.failures, ...result.undecidedRuns])
    await fillRunDirectory(
      folderOf(seed),
      generateSimRun({ ...options, seed }).plan,
      simulatedRecord(testedNodeOf(node), mode),
    );
  await replaceFile(join(out, 'sim-latest.json'), `${JSON.stringify(result, null, 2)}\n`);
  const first = notPassed.find(({ verdict }) => verdict === 'fail');
  const firstFailure =
    first && (await invariantRunStage(node, context, { ...options, seed: first.seed }, { first }));
  return {
    ...firstFailure,
    checks: [...notPassed.map(checkOfSeed), coverageCheck(result, options.seeds)],
    summary: `${countOf(result.runs, 'seed')}, ${result.failed} failed`,
    evidence: { result, firstFailure },
  };
}

function checkOfSeed({ seed, verdict, exitCode, finding }: SeedSummary): CheckResult {
  const [name, seen] = [`seed ${seed}`, finding?.message ?? verdict];
  if (verdict !== 'fail') return { name, outcome: 'inconclusive', cause: 'node', reason: seen };
  return { name, outcome: 'failed', concern: exitCode === 1 ? 'safety' : 'liveness', seen };
}

function coverageCheck({ runs, neverSeen, idleRuns }: CampaignResult, seeds: number): CheckResult {
  const name = 'coverage';
  if (runs === seeds && neverSeen.length === 0 && idleRuns === 0) return concludeCheck(name, { runs });
  const reason = `${runs} of ${seeds} seeds ran, ${idleRuns} were nearly idle, and ${countOf(neverSeen.length, 'situation')} never occurred`;
  return { name, outcome: 'inconclusive', cause: 'node', reason };
}

import { join } from 'node:path';
import type { Judgement } from '../../check/verdict.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import { headline } from '../../results/report/headline.ts';
import { runFailure } from '../../results/report/run-failure.ts';
import type { RunInfo } from '../../results/report/run-info.ts';
import { terminalLanguage } from '../report.ts';
import { inconclusiveStage, type StageResult } from './stage.ts';

interface CheckedRun {
  readonly judgement: Judgement;
  readonly info: RunInfo;
}

/** Returns the result of a stage whose run, real or simulated, did not pass. */
export function runStageResult({ judgement, info }: CheckedRun, seed: number): StageResult {
  const { verdict, exitCode, properties } = judgement;
  if (verdict !== 'fail') return inconclusiveStage(inconclusiveRun({ judgement, info }), exitCode);
  const failed = properties.find((property) => property.verdict === 'fail')?.name;
  const screen = runFailure(judgement, info, terminalLanguage());
  return {
    outcome: 'failed',
    exitCode,
    summary: `the run with seed ${seed} failed`,
    failed,
    seed,
    screen,
    notTested: [],
  };
}

function inconclusiveRun({ judgement, info }: CheckedRun): FailureScreen {
  const open = judgement.properties.filter(({ verdict }) => verdict !== 'pass');
  return {
    verdict: judgement.verdict === 'error' ? 'error' : 'undecided',
    headline: headline(judgement)[terminalLanguage()],
    facts: open.map(({ name, evidence }) => ['reason', `${name}: ${evidence[0]?.summary ?? 'inconclusive'}`]),
    notes: (info.notes ?? []).map((note) => ['note', note]),
    links: [
      ['replay', info.replay ?? ''],
      ['report', join(info.directory, 'report.html')],
    ],
  };
}

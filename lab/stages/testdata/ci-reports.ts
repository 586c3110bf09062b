/** Renders the JUnit report of a run, as its stage writes it. */
import type { Judgement } from '../../check/verdict.ts';
import type { RunInfo } from '../../results/report/run-info.ts';
import { runReport } from '../check-run.ts';
import { runResult } from '../run-result.ts';
import { toJunit } from '../stage-junit.ts';

export function runJunit(judgement: Judgement, info: RunInfo): string {
  return toJunit(...runReport(runResult(judgement, info)));
}

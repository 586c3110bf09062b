import { join } from 'node:path';
import { storedInfo } from '../report.ts';
import { readHistory } from '../../formats/history/read-history.ts';
import { readStoredPlan } from '../../formats/plan/read-plan-file.ts';
import type { Results } from '../../results/report/results.ts';
import { checkRun } from '../../stages/check-run.ts';

/** Checks a stored run as `raft-lab check` does, and writes the reports into its folder. */
export async function recheckRun(folder: string): Promise<Results> {
  const plan = await readStoredPlan(join(folder, 'plan.json'));
  const { events: history } = await readHistory(join(folder, 'history.jsonl'));
  const { evidence } = await checkRun({ plan, history }, await storedInfo(folder, history));
  return JSON.parse(JSON.stringify(evidence.results)) as Results;
}

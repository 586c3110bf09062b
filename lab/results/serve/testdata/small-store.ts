/** Writes sample runs into an output folder, for tests. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { smallRun, smallRunInfo } from '../../report/testdata/small-run.ts';
import { writeReports } from '../../report/write-reports.ts';
import type { Run } from '../../../check/facts/facts.ts';
import { judge } from '../../../check/verdict.ts';

/** Writes only the plan and the history, like a run that has not been checked yet. */
export async function storeRun(store: string, runId: string, { plan, history }: Run): Promise<string> {
  const directory = join(store, runId);
  await mkdir(directory, { recursive: true });
  await writeFile(join(directory, 'plan.json'), JSON.stringify(plan));
  await writeFile(
    join(directory, 'history.jsonl'),
    history.map((event) => `${JSON.stringify(event)}\n`).join(''),
  );
  return directory;
}

export async function storeCheckedRun(
  store: string,
  runId: string,
  how: { readonly stale: boolean },
): Promise<void> {
  const run = smallRun(how);
  const directory = await storeRun(store, runId, run);
  await writeReports(judge(run), { ...smallRunInfo, runId, directory });
}

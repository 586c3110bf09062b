/**
 * Loads excerpts of runs that were recorded with real processes. Each excerpt contains only the history and
 * log lines that are needed to explain its failure.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { historyEventSchema } from '../../../formats/history/history.ts';
import { planSchema } from '../../../formats/plan/plan.ts';
import { judgeStored } from '../../../results/run-store/stored-run.ts';
import type { Judgement } from '../../../check/verdict.ts';

export function recorded(name: string): Promise<Judgement> {
  const directory = join(import.meta.dirname, name);
  const read = (file: string): string => readFileSync(join(directory, file), 'utf8');
  const history = read('history.jsonl')
    .trimEnd()
    .split('\n')
    .map((line) => historyEventSchema.parse(JSON.parse(line)));
  return judgeStored({ plan: planSchema.parse(JSON.parse(read('plan.json'))), history }, directory);
}

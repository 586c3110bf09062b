/** The facts about a stored run that only its earlier results tell. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { parseJson } from '../../support/parse-json.ts';
import { reproducerInfo } from '../report/run-info.ts';
import type { BrokenLaw, Law } from '../../check/invariants/law.ts';
import { raftRuleNames } from '../../check/invariants/catalogue.ts';

const storedResults = z.looseObject({
  run: z.string(),
  cluster: z.enum(['docker', 'process', 'sim']),
  node: z.string(),
  durationsMs: z.object({ start: z.number(), run: z.number() }),
  replay: z.string().nullable().default(null),
  notes: z.array(z.string()).default([]),
  smallTest: reproducerInfo.nullable().default(null),
  properties: z
    .array(
      z.object({
        name: z.string(),
        evidence: z.array(z.object({ summary: z.string(), events: z.array(z.int()) })),
      }),
    )
    .default([]),
});
export type StoredResults = z.infer<typeof storedResults>;

/** @returns undefined of a run that was not judged, or whose results are damaged: `check` writes them anew */
export async function readStoredResults(directory: string): Promise<StoredResults | undefined> {
  const text = await readFile(join(directory, 'results.json'), 'utf8').catch(() => '');
  return storedResults.safeParse(parseJson(text)).data;
}

const laws: readonly Law[] = [...raftRuleNames, 'core'];

/** The law that the simulator saw broken: the history says only how its node ended. */
export function brokenLawIn(
  results: StoredResults | undefined,
  history: readonly HistoryEvent[],
): BrokenLaw | undefined {
  if (results?.cluster !== 'sim') return undefined;
  for (const { name, evidence } of results.properties) {
    const law = laws.find((one) => one === name);
    const [shown] = evidence;
    const end = history[shown?.events[0] ?? -1];
    if (law !== undefined && shown !== undefined && end?.f === 'exit')
      return { law, node: end.node, atNs: end.time, message: shown.summary.replace(/^At [\d.]+ s: /, '') };
  }
  return undefined;
}

/**
 * Reads information about a stored run that is only in its `results.json`, and not in its plan or history.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { harmNames } from '../../check/harms/harm.ts';
import { parseJson } from '../../support/parse-json.ts';
import { reproducerInfo, shrunkScenario } from '../report/run-info.ts';
import { searchInfo } from '../report/search-info.ts';
import { sourceStory } from '../../explain/story/source-story.ts';
import type { SimViolation } from '../../check/invariants/violation.ts';
import { raftRuleNames } from '../../check/rules/rules.ts';
import { migrateResults, simViolationInProperties } from '../../formats/migrate/results.ts';

const invariants = [...raftRuleNames, 'core'] as const;

const evidenceSchema = z.object({
  summary: z.string(),
  events: z.array(z.int()),
  details: z.array(z.string()).exactOptional(),
  rule: z.enum(raftRuleNames).exactOptional(),
  signature: z.string().exactOptional(),
  overloaded: z.literal(true).exactOptional(),
});

const storedResults = z.looseObject({
  run: z.string(),
  cluster: z.enum(['docker', 'process', 'sim']),
  node: z.string(),
  durationsMs: z.object({ start: z.number(), run: z.number() }),
  replay: z.string().nullable(),
  notes: z.array(z.string()),
  powerEstimate: z.string().nullable(),
  simViolation: z
    .object({ invariant: z.enum(invariants), node: z.string(), message: z.string(), atNs: z.number() })
    .optional(),
  smallTest: reproducerInfo.nullable().default(null),
  shrunkScenario: shrunkScenario.optional(),
  source: sourceStory.optional(),
  search: searchInfo.optional(),
  expectedFailures: z
    .object({
      file: z.string(),
      expected: z.array(
        z.object({
          property: z.string(),
          harm: z.enum(harmNames).optional(),
          rule: z.enum(raftRuleNames).optional(),
          reason: z.string(),
        }),
      ),
    })
    .nullable()
    .catch(null),
  properties: z.array(
    z.object({
      name: z.string(),
      verdict: z.enum(['pass', 'fail', 'undecided']),
      concern: z.enum(['safety', 'liveness', 'lab', 'coverage']),
      evidence: z.array(evidenceSchema),
      examined: z.record(z.string(), z.number()).exactOptional(),
    }),
  ),
});
export type StoredResults = z.infer<typeof storedResults>;

/**
 * Returns undefined if `results.json` is missing or corrupt. `raft-lab check` then writes a new one. The notes
 * omit the power estimate, because its figures change between versions.
 */
export async function readStoredResults(directory: string): Promise<StoredResults | undefined> {
  const text = await readFile(join(directory, 'results.json'), 'utf8').catch(() => '');
  const { data } = storedResults.safeParse(migrateResults(parseJson(text), directory));
  if (data === undefined) return undefined;
  return { ...data, notes: data.notes.filter((note) => note !== data.powerEstimate) };
}

/**
 * Reads from `results.json` which invariant a node violated in a simulated run. The history does not contain
 * this; it records only that the node exited.
 */
export function simulatorViolationIn(
  results: StoredResults | undefined,
  history: readonly HistoryEvent[],
): SimViolation | undefined {
  if (results?.cluster !== 'sim') return undefined;
  return results.simViolation ?? simViolationInProperties(results.properties, history, invariants);
}

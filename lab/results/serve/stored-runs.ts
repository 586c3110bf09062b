/** Lists the runs and the calls of `verify` in a results folder, and derives the state of each from its files. */
import { existsSync } from 'node:fs';
import { lstat, readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { labCommand } from '../../support/lab-command.ts';
import { messageOf, usage } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { shellWord } from '../../support/shell-word.ts';
import { ifPresent } from '../run-store/if-present.ts';
import { verifyRecord, verifyRecordFile, type VerifyRecord } from '../run-store/stored-verify.ts';
import { migrateResults } from '../../formats/migrate/results.ts';

const count = z.int().min(0);
const operationCounts = z.object({ ok: count, fail: count, info: count });
const verdict = z.enum(['pass', 'fail', 'undecided', 'error']);
const skip = z.object({ name: z.string(), reason: z.string(), remedy: z.string() });

/** The fields of `results.json` (docs/reference/results.md) that the pages display. */
const resultsSchema = z.object({
  verdict,
  exitCode: z.literal([0, 1, 2, 3, 4]),
  headline: z.string(),
  seed: z.int(),
  cluster: z.string(),
  nodes: z.int(),
  node: z.string(),
  operations: operationCounts,
  properties: z.array(
    z.object({
      name: z.string(),
      verdict: verdict.exclude(['error']),
      evidence: z.array(z.object({ summary: z.string() })),
    }),
  ),
  skipped: z.array(skip),
  okPerSecond: z.number(),
  latencyMs: z.record(z.string(), z.object({ p50: z.number(), p99: z.number() })),
  durationsMs: z.object({ run: z.number() }),
  plan: z.object({ faults: z.record(z.string(), count) }),
});
export type ResultsExcerpt = z.infer<typeof resultsSchema>;

export type RunState =
  | { readonly kind: 'judged'; readonly results: ResultsExcerpt }
  /** A call of `verify`. It has no record if that file is damaged. */
  | { readonly kind: 'verify'; readonly record: VerifyRecord | undefined }
  | { readonly kind: 'running' }
  /** The run has no results, and its history has not changed for `silentMsMax`. */
  | { readonly kind: 'broken-off' }
  | { readonly kind: 'damaged'; readonly problem: string };

export interface StoredRun {
  /** The name of the run's folder. */
  readonly id: string;
  readonly state: RunState;
}

/**
 * A run without results counts as aborted once its history has been unchanged for this long. A run appends to
 * its history several times per second, but not during the final check, which can be slow.
 */
const silentMsMax = 60_000;

/** @throws LabError `usage` if `store` is not a folder, or is the folder of a single run */
export async function requireStore(store: string): Promise<void> {
  const found = await stat(store).catch(() => undefined);
  if (found?.isDirectory() !== true)
    throw usage(
      `There is no results folder at ${store}. Pass the folder that you gave to --out, or create one with: ${labCommand} test --out ${shellWord(store)}`,
    );
  if ((await isRun(store)) || existsSync(join(store, verifyRecordFile)))
    throw usage(
      `${store} is a single run, not a results folder. Serve its parent folder instead: ${labCommand} serve ${shellWord(join(store, '..'))}`,
    );
}

/** Returns the runs, newest first. Folder names start with a timestamp, so sorting by name is enough. */
export async function runsOf(store: string): Promise<readonly StoredRun[]> {
  const entries = await readdir(store, { withFileTypes: true });
  // Skip symlinks such as `latest`, which would list a run twice.
  const names = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  const runs = await Promise.all(names.map((name) => runOf(store, name)));
  return runs.filter((run) => run !== undefined).toSorted((a, b) => (a.id < b.id ? 1 : -1));
}

/** Returns undefined if the results folder has no run with this id. */
export async function runOf(store: string, id: string): Promise<StoredRun | undefined> {
  // The id comes from a URL, so accept only a plain folder name to prevent path traversal.
  if (!/^[^./\\][^/\\]*$/.test(id)) return undefined;
  const folder = join(store, id);
  const found = await lstat(folder).catch(() => undefined);
  if (found?.isDirectory() !== true) return undefined;
  if (await isRun(folder)) return { id, state: await stateOf(folder) };
  const text = await readFile(join(folder, verifyRecordFile), 'utf8').catch(() => undefined);
  return text === undefined
    ? undefined
    : { id, state: { kind: 'verify', record: verifyRecord.safeParse(parseJson(text)).data } };
}

async function isRun(folder: string): Promise<boolean> {
  return (await stat(join(folder, 'plan.json')).catch(() => undefined)) !== undefined;
}

async function stateOf(folder: string): Promise<RunState> {
  try {
    const text = await ifPresent(readFile(join(folder, 'results.json'), 'utf8'));
    if (text === undefined) {
      const { mtimeMs } = await stat(join(folder, 'history.jsonl')).catch(() => stat(folder));
      return { kind: Date.now() - mtimeMs > silentMsMax ? 'broken-off' : 'running' };
    }
    const read = resultsSchema.safeParse(migrateResults(JSON.parse(text), folder));
    if (read.success) return { kind: 'judged', results: read.data };
    const [issue] = read.error.issues;
    return { kind: 'damaged', problem: `${issue?.path.join('.') ?? ''}: ${issue?.message ?? ''}` };
  } catch (error) {
    return { kind: 'damaged', problem: messageOf(error) };
  }
}

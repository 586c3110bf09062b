/** Runs `raft-lab test` with the example plans, real nodes and real faults. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll } from '@jest/globals';
import { retryIf, retryTest } from '../../support/testing/retry-test.ts';

const root = resolve(import.meta.dirname, '../../..');
const plans = join(root, 'examples/plans');

let store: string;
beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'raft-lab-jepsen-'));
});
afterAll(() => rm(store, { recursive: true, force: true }));

export interface Results {
  /** The folder of the run. */
  readonly directory: string;
  readonly verdict: string;
  readonly exitCode: number;
  readonly properties: readonly {
    readonly name: string;
    readonly verdict: string;
    readonly evidence: readonly { readonly summary: string; readonly events: readonly number[] }[];
  }[];
  readonly coverage: readonly { readonly name: string; readonly needed: number; readonly seen: number }[];
}

export async function jepsen(plan: string, ...args: string[]): Promise<Results> {
  const out = await mkdtemp(join(store, 'run-'));
  const child = spawn(
    process.execPath,
    [
      '--conditions=raft-lab:source',
      join(root, 'lab/cli/main.ts'),
      'test',
      '--plan',
      resolve(plans, plan),
      '--seed',
      '11',
      '--json',
      // Shrinking takes up to half a minute, and these tests need only the run.
      '--no-shrink',
      '--out',
      out,
      ...args,
    ],
    { stdio: ['ignore', 'pipe', 'pipe'] },
  );
  let [stdout, stderr] = ['', ''];
  child.stderr.on('data', (chunk) => (stderr += String(chunk)));
  child.stdout.on('data', (chunk) => (stdout += String(chunk)));
  await new Promise((done) => child.on('close', done));
  if (stdout === '') throw new Error(stderr);
  return { ...(JSON.parse(stdout) as Results), directory: join(out, 'latest') };
}

export const propertyOf = ({ properties }: Results, name: string) =>
  properties.find((property) => property.name === name);

export const evidenceOf = (results: Results, name: string) => propertyOf(results, name)?.evidence ?? [];

const attemptsMax = 3;

/** Runs a plan, and retries it if an overloaded machine makes the run inconclusive. A failure is never retried. */
export function decided(plan: string, ...args: string[]): Promise<Results> {
  return retryTest(attemptsMax, async () => {
    const results = await jepsen(plan, ...args);
    retryIf(results.verdict === 'undecided', `inconclusive: ${troubles(results).join('; ')}`);
    return results;
  });
}

/**
 * Runs a mutant, and asserts that the run finds a linearizability violation accepted by `isExpected`. A run
 * without a violation is retried. A run can miss a lost write if no client reads the key in time, especially
 * on a busy machine.
 */
export function caught(
  mutant: string,
  plan: string,
  isExpected: (results: Results) => boolean,
  cluster: 'process' | 'docker' = 'process',
): Promise<Results> {
  return retryTest(attemptsMax, async () => {
    const results = await jepsen(plan, '--cluster', cluster, '--mutant', mutant);
    const isCaught = propertyOf(results, 'linearizable')?.verdict === 'fail' && isExpected(results);
    retryIf(!isCaught, `${mutant} did not show the expected violation: ${troubles(results).join('; ')}`);
    return results;
  });
}

/** Whether the linearizability violation includes a read or compare-and-set that found its register empty. */
export function showsLostWrite(results: Results): boolean {
  const lines = readFileSync(join(results.directory, 'history.jsonl'), 'utf8').split('\n');
  return evidenceOf(results, 'linearizable')
    .flatMap(({ events }) => events.map((index) => lines[index] ?? ''))
    .some((line) => line.includes('"type":"ok"') && line.includes('"value":null'));
}

/** Returns a line for each property that did not pass, or no lines if the run passed. */
export function troubles({ verdict, properties }: Results): string[] {
  if (verdict === 'pass') return [];
  return properties
    .filter((property) => property.verdict !== 'pass')
    .map((property) => `${property.name} ${property.verdict}: ${property.evidence[0]?.summary}`);
}

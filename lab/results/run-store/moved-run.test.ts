import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { readPlanFile, readStoredPlan } from '../../formats/plan/read-plan-file.ts';
import { writePlanFile } from './run-directory.ts';

const base = generatePlan({ seed: 1, nodes: 3, durationMs: 1_000, kinds: [], rate: 10 });

test('a stored plan finds its workload in the current folder, and in a project that was moved', async () => {
  const moved = await mkdtemp(join(tmpdir(), 'moved-run-'));
  const run = join(moved, 'store/run');
  const path = join(run, 'plan.json');
  const store = (file: string) =>
    writePlanFile(run, { ...base, workload: { ...base.workload, name: 'custom', file: resolve(file) } });
  try {
    await mkdir(run, { recursive: true });
    await store('examples/workloads/counter.ts');
    expect(await readFile(path, 'utf8')).toContain('"examples/workloads/counter.ts"');
    expect((await readPlanFile(path, base)).workload.file).toBe(resolve('examples/workloads/counter.ts'));

    await store('mine.mjs');
    await writeFile(join(run, 'history.jsonl'), '');
    await writeFile(join(moved, 'mine.mjs'), '');
    expect((await readStoredPlan(path)).workload.file).toBe(join(moved, 'mine.mjs'));
  } finally {
    await rm(moved, { recursive: true });
  }
});

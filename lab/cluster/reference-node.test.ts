import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { bundleNode } from './reference-node.ts';

let checkout: string;
beforeEach(async () => {
  checkout = await mkdtemp(join(tmpdir(), 'raft-lab-checkout-'));
  await mkdir(join(checkout, 'node/mutants'), { recursive: true });
  await writeFile(join(checkout, 'package-lock.json'), '{}');
  for (const name of ['main.ts', 'mutants/run.ts'])
    await writeFile(join(checkout, 'node', name), `console.log(${JSON.stringify(name)});\n`);
});
afterEach(() => rm(checkout, { recursive: true }));

const bundled = () => bundleNode(join(checkout, 'node'));

test('the programs of the reference node lie in its checkout', async () => {
  expect(await bundled()).toBe(join(checkout, '.cache/reference-node'));
});

test('a checkout that takes no files, as in a container, has them among the temporary ones', async () => {
  // Root can write everywhere but here.
  await writeFile(join(checkout, '.cache'), '');
  const folder = await bundled();
  try {
    expect(folder).not.toContain(checkout);
    expect(await readFile(join(folder, 'mutants/run.cjs'), 'utf8')).toContain('mutants/run.ts');
    expect(await bundled()).toBe(folder);
  } finally {
    await rm(dirname(folder), { recursive: true });
  }
});

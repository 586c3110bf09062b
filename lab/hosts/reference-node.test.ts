import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { bundleNode } from './reference-node.ts';

let checkout: string;
beforeEach(async () => {
  checkout = await mkdtemp(join(tmpdir(), 'raft-lab-checkout-'));
  for (const folder of ['mutants', 'variants'])
    await mkdir(join(checkout, 'node', folder), { recursive: true });
  await writeFile(join(checkout, 'package-lock.json'), '{}');
  for (const name of ['main.ts', 'mutants/run.ts', 'variants/run.ts'])
    await writeFile(join(checkout, 'node', name), `console.log(${JSON.stringify(name)});\n`);
});
afterEach(() => rm(checkout, { recursive: true }));

const bundled = () => bundleNode(join(checkout, 'node'));

test('bundles the reference node into the checkout’s cache', async () => {
  expect(await bundled()).toBe(join(checkout, '.cache/reference-node'));
});

test('bundles into the temporary directory if the checkout is not writable', async () => {
  // A file in place of the folder makes it unwritable even for root.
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

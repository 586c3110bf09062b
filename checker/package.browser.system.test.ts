/** The main entry point must not depend on Node, and must give the same results in a browser. */
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { build } from 'esbuild';
import type { Browser } from 'playwright-core';
import { describeInBrowser, launchBrowser } from '../lab/results/report/testdata/browser.ts';
import { seededDraw } from './testing/draw.ts';
import { simulate } from './testing/simulated-history.ts';
import { casRegister, checkOperationsVerbose, visualizeHistory } from './index.ts';

/** Bundles the main entry point as the global `porcupine`. Fails if any module imports a Node built-in. */
async function bundled(): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL('index.ts', import.meta.url))],
    bundle: true,
    write: false,
    platform: 'browser',
    format: 'iife',
    globalName: 'porcupine',
    logLevel: 'silent',
  });
  return outputFiles.map(({ text }) => text).join('\n');
}

test('bundles without Node built-ins', async () => {
  expect(await bundled()).toContain('checkOperations');
});

describeInBrowser('in a browser', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  test('a history gets the same verdict, explanation and visualization as in Node', async () => {
    const history = simulate(seededDraw(1), { operations: 300, clients: 4 }).map((each) =>
      each.id === 200 ? { ...each, input: { f: 'read', key: 'x' } as const, output: { value: -1 } } : each,
    );
    const page = await browser.newPage();
    await page.addScriptTag({ content: await bundled() });
    const there = await page.evaluate<string>(`{
      const model = porcupine.casRegister({ initial: 0 });
      const history = ${JSON.stringify(history)};
      porcupine.visualizeHistory({ model, history, result: porcupine.checkOperationsVerbose(model, history) });
    }`);
    const model = casRegister<number>({ initial: 0 });
    const result = checkOperationsVerbose(model, history);
    expect(result.partitions[0]?.violation?.anomaly).toBe('phantom');
    expect(there).toBe(visualizeHistory({ model, history, result }));
  });
});

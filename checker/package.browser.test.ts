/** The package in a browser: its main entry needs nothing of Node, and gives the same results. */
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { build } from 'esbuild';
import type { Browser } from 'playwright-core';
import { describeInBrowser, launchBrowser } from '../lab/results/report/testdata/browser.ts';
import { seededDraw } from './testing/draw.ts';
import { simulate } from './testing/simulated-history.ts';
import { casRegister, checkOperationsVerbose, drawHistory } from './index.ts';

/** The main entry as a page sees it, under the name porcupine. Fails if a module imports one of Node's. */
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

test('needs no module of Node', async () => {
  expect(await bundled()).toContain('checkOperations');
});

describeInBrowser('in a browser', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  test('a history gets the same verdict, explanation and picture as in Node', async () => {
    const history = simulate(seededDraw(1), { operations: 300, clients: 4 }).map((each) =>
      each.id === 200 ? { ...each, input: { f: 'read', key: 'x' } as const, output: { value: -1 } } : each,
    );
    const page = await browser.newPage();
    await page.addScriptTag({ content: await bundled() });
    const there = await page.evaluate<string>(`{
      const model = porcupine.casRegister({ initial: 0 });
      const history = ${JSON.stringify(history)};
      porcupine.drawHistory({ model, history, result: porcupine.checkOperationsVerbose(model, history) });
    }`);
    const model = casRegister<number>({ initial: 0 });
    const result = checkOperationsVerbose(model, history);
    expect(result.partitions[0]?.violation?.anomaly).toBe('phantom');
    expect(there).toBe(drawHistory({ model, history, result }));
  });
});

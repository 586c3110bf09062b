/** The simulator runs in a browser, where a seed gives the same run as in Node. */
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { build } from 'esbuild';
import type { Browser } from 'playwright-core';
import { describeInBrowser, launchBrowser } from '../results/report/testdata/browser.ts';
import { browserBuild } from '../teach/web/runtime/bundle.ts';
import { simulate, type SimOutcome } from './sim-run.ts';

/** Bundles the simulator into a script that defines the global `sim`. */
async function bundled(): Promise<string> {
  const { outputFiles } = await build({
    ...browserBuild,
    entryPoints: [fileURLToPath(new URL('sim-run.ts', import.meta.url))],
    format: 'iife',
    globalName: 'sim',
  });
  return outputFiles.map(({ text }) => text).join('\n');
}

describeInBrowser('in a browser', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  test('a seed gives the same run as in Node', async () => {
    const options = { seed: 7, nodes: 5, durationMs: 12_000, rate: 40 };
    const page = await browser.newPage();
    await page.addScriptTag({ content: await bundled() });
    const there = await page.evaluate<SimOutcome>(`sim.simulate(${JSON.stringify(options)})`);
    const here = await simulate(options);
    expect(there.digest).toBe(here.digest);
    expect(there.counts).toEqual(here.counts);
    expect(there.verdict).toBe('pass');
  });
});

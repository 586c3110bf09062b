/** The simulator runs in a browser: it imports no Node built-ins, and a seed gives the same run as in Node. */
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { build } from 'esbuild';
import type { Browser } from 'playwright-core';
import { describeInBrowser, launchBrowser } from '../results/report/testdata/browser.ts';
import { plainBuild } from '../teach/web/runtime/bundle.ts';
import { simulate, type SimOutcome } from './sim-run.ts';

/**
 * Bundles the simulator into a script that defines the global `sim`. Throws if the simulator imports a Node
 * built-in.
 */
async function bundled(): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL('sim-run.ts', import.meta.url))],
    bundle: true,
    write: false,
    platform: 'browser',
    conditions: ['raft-lab:source'],
    format: 'iife',
    plugins: plainBuild.plugins,
    globalName: 'sim',
    target: 'es2022',
    logLevel: 'silent',
  });
  return outputFiles.map(({ text }) => text).join('\n');
}

test('imports no Node built-ins', async () => {
  expect(await bundled()).toContain('simulate');
});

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

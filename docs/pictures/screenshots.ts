/** What each screenshot shows. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { BrowserContext, Page } from 'playwright-core';
import { loadTutorialSite } from '../../lab/cli/handout/tutorial-site.ts';
import { servePlayground, tutorialPath } from '../../lab/results/serve/playground-server.ts';
import { startServer } from '../../lab/results/serve/server.ts';
import { playgroundPage } from '../../lab/teach/web/playground/build-page.ts';
import { laptop, solutionOf, TutorialPage } from '../../lab/teach/web/tutorial/testing/tutorial-page.ts';
import { sampleReport } from '../.vitepress/sample-report.ts';
import { failedVerify, gradedClass, passingRun, runsFolder } from './sample-runs.ts';

export interface Screenshot {
  /** @param servers takes the servers that must run until the picture is taken */
  readonly open: (context: BrowserContext, servers: AsyncDisposableStack) => Promise<Page>;
  /** The picture ends a little below this element. By default, it ends with the page or the viewport. */
  readonly endsWith?: string;
  readonly viewport?: { readonly width: number; readonly height: number };
}

async function visit(context: BrowserContext, url: string): Promise<Page> {
  const page = await context.newPage();
  await page.goto(url);
  return page;
}

const openFile = (context: BrowserContext, ...path: string[]): Promise<Page> =>
  visit(context, pathToFileURL(join(...path)).href);

const tutorial = { files: loadTutorialSite, pyodideFolder: () => undefined };

export const screenshots: Readonly<Record<string, Screenshot>> = {
  run: {
    async open(context) {
      const page = await openFile(context, passingRun());
      await page.locator('#span', { hasText: /\d/ }).waitFor();
      return page;
    },
    endsWith: '#overview',
    viewport: { width: 1_280, height: 900 },
  },
  report: {
    async open(context) {
      const page = await context.newPage();
      await page.setContent((await sampleReport('stale-reads')).html);
      await page.locator('#story .sentence').waitFor();
      return page;
    },
    endsWith: '#story .sides',
  },
  verify: { open: (context) => openFile(context, failedVerify()) },
  runs: {
    async open(context, servers) {
      passingRun();
      failedVerify();
      const { url } = servers.use(await startServer({ store: join(runsFolder, 'store'), port: 0 }));
      return visit(context, url);
    },
  },
  class: { open: async (context) => openFile(context, await gradedClass(), 'index.html') },
  grade: {
    async open(context) {
      const html = await readFile(join(await gradedClass(), 'submissions/ben/index.html'), 'utf8');
      const page = await context.newPage();
      // The replay command has an absolute path, which means nothing on another machine.
      await page.setContent(html.replaceAll(`${runsFolder}/`, ''));
      return page;
    },
  },
  playground: {
    async open(context, servers) {
      const { url } = servers.use(await servePlayground(await playgroundPage(), tutorial, 0));
      const page = await visit(context, `${url}#scenario=figure-8`);
      await page.locator('.steps button').nth(3).click();
      return page;
    },
  },
  tutorial: {
    async open(context, servers) {
      const { url } = servers.use(await servePlayground('', tutorial, 0));
      const tab = await TutorialPage.open(context, `${url}${tutorialPath}#1.2`);
      const { line } = await tab.check(await solutionOf('typescript', '1.1'));
      if (line === undefined) throw new Error('The failure of step 1.2 has no line.');
      await tab.page.click('#line');
      await tab.page.locator('.marked-line').waitFor();
      await tab.page.locator('#live .leader').waitFor();
      return tab.page;
    },
    viewport: laptop,
  },
};

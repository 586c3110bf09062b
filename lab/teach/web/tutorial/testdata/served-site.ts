/** Serves the tutorial's page as plain files under a base path, with a new browser context for each test. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect } from '@jest/globals';
import type { Browser, BrowserContext } from 'playwright-core';
import { tutorialSite, writeSite } from '../../../../cli/handout/tutorial-site.ts';
import { directory } from '../../../../cli/testdata/command-line.ts';
import { launchBrowser } from '../../../../results/report/testdata/browser.ts';
import { listen, type LocalServer } from '../../../../results/serve/listen.ts';
import { findPyodide } from '../../runtime/pyodide-files.ts';
import { playgroundPage } from '../../playground/build-page.ts';
import { laptop, TutorialPage } from '../testing/tutorial-page.ts';
import express from 'express';

export const base = 'any/where/';

export interface ServedSite {
  hasPyodide: boolean;
  /** The paths that the server was asked for, also by workers. */
  served: string[];
  /** Exceptions, and requests to other origins. They fail the test. */
  problems: string[];
  context(): BrowserContext;
  open(section?: string, path?: string): Promise<TutorialPage>;
}

export function serveSite(): ServedSite {
  let browser: Browser;
  let server: LocalServer;
  let context: BrowserContext;
  const site: ServedSite = {
    hasPyodide: true,
    served: [],
    problems: [],
    context: () => context,
    open: (section = '', path = '') => TutorialPage.open(context, `${server.url}${base}${path}#${section}`),
  };

  beforeAll(async () => {
    const root = join(directory, 'site');
    await writeSite(await tutorialSite({ docs: '*.html', playground: 'playground.html' }), root);
    await writeFile(join(root, 'playground.html'), await playgroundPage());
    const pyodide = express.static(findPyodide() ?? '');
    const app = express()
      // The language service and the live cluster would cost each test seconds. `editing.browser.system.test.ts` has them.
      .get(/type-worker/, (_, response) => void response.sendStatus(404))
      .use(({ path }, _, next) => {
        site.served.push(path);
        next();
      })
      .use(`/${base}pyodide`, (...args) => (site.hasPyodide ? pyodide(...args) : args[2]()))
      .use(`/${base}`, express.static(root));
    [browser, server] = await Promise.all([launchBrowser(), listen(app, 0)]);
  });
  afterAll(async () => {
    await browser.close();
    await server[Symbol.asyncDispose]();
  });
  beforeEach(async () => {
    [site.hasPyodide, site.served, site.problems] = [true, [], []];
    const localStorage = [{ name: 'raft-lab:tutorial:cluster-pane', value: '"closed"' }];
    const storageState = { cookies: [], origins: [{ origin: new URL(server.url).origin, localStorage }] };
    context = await browser.newContext({ viewport: laptop, storageState });
    context.on('weberror', (error) => site.problems.push(error.error().message));
    context.on('request', (request) => {
      if (
        !request
          .url()
          .replace(/^blob:/, '')
          .startsWith(server.url)
      )
        site.problems.push(request.url());
    });
  });
  afterEach(async () => {
    await context.close();
    expect([...site.problems, ...site.served.filter((path) => !path.startsWith(`/${base}`))]).toEqual([]);
  });

  return site;
}

/**
 * Serves the playground, the tutorial's page, and the documentation that they link to. A file would not do: the
 * programs that open a browser drop the fragment of a file URL, and a sandboxed browser cannot read every folder.
 */
import { extname, join } from 'node:path';
import express, { type Router } from 'express';
import { messageOf } from '../../support/lab-error.ts';
import { labRoot } from '../../support/lab-root.ts';
import { onlyLocalNames } from './guard.ts';
import { listen, type LocalServer } from './listen.ts';

/** With the same port every time, a copied link works again later, and the browser finds the student's code. */
export const usualPort = 7_471;
export const tutorialPath = 'tutorial/';

export interface Tutorial {
  /** Returns the text of each file, by its path. It is called for the first request. */
  readonly files: () => Promise<ReadonlyMap<string, string>>;
  /**
   * Returns Pyodide's folder. It is called for each request, so that Pyodide can be installed while the
   * server runs.
   */
  readonly pyodideFolder: () => string | undefined;
}

export function servePlayground(
  page: string,
  tutorial: Tutorial,
  port: number | undefined,
): Promise<LocalServer> {
  const app = express().use(onlyLocalNames);
  app.get('/', (_, response) => void response.type('html').send(page));
  app.use(`/${tutorialPath}`, tutorialRoutes(tutorial));
  app.get(
    /\.md$/,
    // Some browsers download Markdown instead of showing it.
    express.static(join(labRoot, 'docs'), {
      setHeaders: (response) => response.setHeader('Content-Type', 'text/plain; charset=utf-8'),
    }),
  );
  return port === undefined ? listen(app, usualPort).catch(() => listen(app, 0)) : listen(app, port);
}

function tutorialRoutes({ files, pyodideFolder }: Tutorial): Router {
  let site: ReturnType<Tutorial['files']> | undefined;
  return express
    .Router()
    .use('/pyodide', (request, response, next) => {
      const folder = pyodideFolder();
      if (folder === undefined) next();
      else express.static(folder)(request, response, next);
    })
    .get(/.*/, async ({ path, originalUrl }, response, next) => {
      // The page's URLs are relative to its folder.
      if (!originalUrl.startsWith(`/${tutorialPath}`)) {
        response.redirect(`/${tutorialPath}`);
        return;
      }
      const name = path === '/' ? 'index.html' : path.slice(1);
      try {
        const text = (await (site ??= files())).get(name);
        if (text === undefined) next();
        else response.type(extname(name)).send(text);
      } catch (error) {
        site = undefined;
        response.status(500).type('text').send(messageOf(error));
      }
    });
}

/**
 * Serves the playground, and the course's pages that it links to. A file would not do: the programs that open a
 * browser drop the fragment of a file URL, and a sandboxed browser cannot read every folder.
 */
import { join } from 'node:path';
import express from 'express';
import { labRoot } from '../../support/lab-root.ts';
import { onlyLocalNames } from './guard.ts';
import { listen, type LocalServer } from './listen.ts';

/** With the same port every time, a copied link works again later, and on another machine. */
export const usualPort = 7_471;

export function servePlayground(page: string, port: number | undefined): Promise<LocalServer> {
  const app = express().use(onlyLocalNames);
  app.get('/', (_, response) => void response.type('html').send(page));
  for (const folder of ['/course', '/zh/course'])
    app.use(
      folder,
      // Some browsers download Markdown instead of showing it.
      express.static(join(labRoot, 'docs', folder), {
        setHeaders: (response) => response.setHeader('Content-Type', 'text/plain; charset=utf-8'),
      }),
    );
  return port === undefined ? listen(app, usualPort).catch(() => listen(app, 0)) : listen(app, port);
}

/** The routes of the server. */
import { realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import express, { type ErrorRequestHandler, type Response, type Router } from 'express';
import { messageOf } from '../../support/lab-error.ts';
import { readStoredPlan } from '../../formats/plan/read-plan-file.ts';
import { readNodeRecord, testedNode } from '../run-store/node-record.ts';
import { actionSchema, type ButtonAction } from './actions.ts';
import { comparePage, type ComparedRun } from './compare-page.ts';
import { livePage } from './live-page.ts';
import { finding } from './outcome.ts';
import { messagePage } from './served-page.ts';
import { runsPage } from './runs-page.ts';
import { runOf, runsOf, type StoredRun } from './stored-runs.ts';
import { watchRun, type Subscribe } from './watch.ts';

export interface ControlledRun {
  readonly run: string;
  /** Performs an action. Rejects with a message to show to the user. */
  readonly perform: (action: ButtonAction) => Promise<void>;
}

/** Every link in these pages keeps the path at which the router is mounted, because that path is the token. */
export function pagesOf(store: string, driven: ControlledRun | undefined): Router {
  const app = express.Router({ strict: true });
  app.get('/', async ({ query, baseUrl, originalUrl }, response) => {
    // Relative links need the slash.
    if (!originalUrl.startsWith(`${baseUrl}/`)) {
      response.redirect(`${baseUrl}/`);
      return;
    }
    const filter = { text: queryValues(query.text)[0] ?? '', state: queryValues(query.state)[0] ?? '' };
    response.send(runsPage(store, await runsOf(store), filter));
  });
  app.get('/compare', async ({ query }, response) => {
    const chosen = await Promise.all(queryValues(query.run).map((id) => runOf(store, id)));
    const [first, second, ...more] = chosen.flatMap(judged);
    if (first === undefined || second === undefined || more.length > 0)
      sendMessage(
        response,
        400,
        'Cannot compare',
        `Select exactly two runs that have results. You selected ${chosen.length}.`,
      );
    else response.send(comparePage(first, second));
  });

  const watches = new Map<string, Subscribe>();
  app.get('/runs/:run/', async ({ params: { run: id } }, response) => {
    const run = await runOf(store, id);
    if (run === undefined) sendUnknownRun(response, id);
    else if (run.state.kind === 'judged' || run.state.kind === 'verify') response.redirect('report.html');
    else if (run.state.kind === 'damaged') sendMessage(response, 500, id, finding(store, run));
    else {
      const folder = join(store, id);
      const record = await readNodeRecord(folder);
      const node = record === undefined ? 'nodes' : testedNode(record);
      response.send(livePage(id, node, await readStoredPlan(join(folder, 'plan.json')), id === driven?.run));
    }
  });
  app.get('/runs/:run/live', async ({ params: { run: id } }, response) => {
    if ((await runOf(store, id)) === undefined) {
      sendUnknownRun(response, id);
      return;
    }
    const plan = await readStoredPlan(join(store, id, 'plan.json'));
    const watch = watches.get(id) ?? watchRun(store, id, plan, id === driven?.run);
    watches.set(id, watch);
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    const leave = watch((changed) => response.write(`data: ${JSON.stringify(changed)}\n\n`));
    response.once('close', leave);
  });
  app.get('/runs/:run/report.html', async ({ params: { run: id } }, response) => {
    const root = join(store, id);
    if ((await runOf(store, id)) === undefined) sendUnknownRun(response, id);
    else if (await isFileIn(root, 'report.html')) response.sendFile('report.html', { root });
    else
      sendMessage(
        response,
        404,
        id,
        'This run has no report. Run raft-lab check to generate it from the history.',
      );
  });
  // The folder of a call of verify has only what its report refers to.
  app.get('/runs/:run/*path', async ({ params: { run: id, path } }, response, next) => {
    const [root, file] = [join(store, id), path.join('/')];
    if ((await runOf(store, id))?.state.kind === 'verify' && (await isFileIn(root, file)))
      response.type(file.endsWith('.html') ? 'html' : 'text').sendFile(file, { root });
    else next();
  });
  app.post('/runs/:run/acts', express.json(), async ({ params, body }, response) => {
    const action = actionSchema.safeParse(body);
    if (driven === undefined || driven.run !== params.run || !action.success) {
      response
        .status(400)
        .type('text')
        .send('The action is invalid, or this run cannot be controlled from its page.');
      return;
    }
    try {
      await driven.perform(action.data);
      response.status(204).end();
    } catch (error) {
      response.status(409).type('text').send(messageOf(error));
    }
  });

  app.use((_request, response) =>
    sendMessage(response, 404, 'No such page', 'There is no page at this address.'),
  );
  app.use(handleError);
  return app;
}

/** Rejects symlinks and `..`, which could lead out of the results folder. */
async function isFileIn(folder: string, file: string): Promise<boolean> {
  const real = await realpath(join(folder, file)).catch(() => undefined);
  return real === `${await realpath(folder)}/${file}` && (await stat(real)).isFile();
}

const handleError: ErrorRequestHandler = (error: unknown, _request, response, _next) => {
  sendMessage(response, 500, 'This page cannot be shown', messageOf(error));
};

function sendMessage(response: Response, status: number, title: string, sentence: string): void {
  response.status(status).send(messagePage(title, sentence, `${response.req.baseUrl}/`));
}

function sendUnknownRun(response: Response, id: string): void {
  sendMessage(
    response,
    404,
    'No such run',
    `The results folder has no run "${id}". It may have been removed.`,
  );
}

function judged(run: StoredRun | undefined): ComparedRun[] {
  return run?.state.kind === 'judged' ? [{ id: run.id, results: run.state.results }] : [];
}

/** Returns all values of a query parameter, which may be absent or repeated. */
function queryValues(value: unknown): string[] {
  return [value].flat().filter((item) => typeof item === 'string');
}

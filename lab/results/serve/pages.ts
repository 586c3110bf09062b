/** The routes of the server. */
import { lstat } from 'node:fs/promises';
import { join } from 'node:path';
import express, { type ErrorRequestHandler, type Express, type Response } from 'express';
import { messageOf } from '../../support/lab-error.ts';
import { readStoredPlan } from '../../formats/plan/read-plan-file.ts';
import { readNodeRecord, testedNode } from '../run-store/node-record.ts';
import { actSchema, type ButtonAct } from './acts.ts';
import { comparePage, type JudgedRun } from './compare-page.ts';
import { onlyLocalNames, onlyWith } from './guard.ts';
import { livePage } from './live-page.ts';
import { finding } from './outcome.ts';
import { messagePage } from './page-shell.ts';
import { runsPage } from './runs-page.ts';
import { runOf, runsOf, type StoredRun } from './stored-runs.ts';
import { watchRun, type Watch } from './watch.ts';

export interface DrivenRun {
  readonly run: string;
  /** Rejects with a message for the reader. */
  readonly act: (act: ButtonAct) => Promise<void>;
}

export function pagesOf(store: string, token: string, driven: DrivenRun | undefined): Express {
  const app = express();
  app.disable('x-powered-by');
  app.enable('strict routing');
  app.use(onlyLocalNames);
  app.use((_request, response, next) => {
    response.set({
      'cache-control': 'no-store',
      'x-content-type-options': 'nosniff',
      'x-frame-options': 'DENY',
    });
    next();
  });

  app.get('/', async ({ query }, response) => {
    const filter = { text: wordsIn(query.text)[0] ?? '', state: wordsIn(query.state)[0] ?? '' };
    response.send(runsPage(store, await runsOf(store), filter));
  });
  app.get('/compare', async ({ query }, response) => {
    const chosen = await Promise.all(wordsIn(query.run).map((id) => runOf(store, id)));
    const [one, other, ...more] = chosen.flatMap(judged);
    if (one === undefined || other === undefined || more.length > 0)
      say(response, 400, 'Two runs are compared', `Choose two judged runs; ${chosen.length} were chosen.`);
    else response.send(comparePage(one, other));
  });

  const watches = new Map<string, Watch>();
  app.get('/runs/:run/', async ({ params: { run: id } }, response) => {
    const run = await runOf(store, id);
    if (run === undefined) sayUnknown(response, id);
    else if (run.state.kind === 'judged') response.redirect('report.html');
    else if (run.state.kind === 'damaged') say(response, 500, id, finding(store, run));
    else {
      const folder = join(store, id);
      const record = await readNodeRecord(folder);
      const node = record === undefined ? 'nodes' : testedNode(record);
      response.send(livePage(id, node, await readStoredPlan(join(folder, 'plan.json')), id === driven?.run));
    }
  });
  app.get('/runs/:run/live', async ({ params: { run: id } }, response) => {
    if ((await runOf(store, id)) === undefined) {
      sayUnknown(response, id);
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
    const run = await runOf(store, id);
    // A link may lead out of the folder.
    const found = run && (await lstat(join(store, id, 'report.html')).catch(() => undefined));
    if (found?.isFile() === true) response.sendFile('report.html', { root: join(store, id) });
    else if (run === undefined) sayUnknown(response, id);
    else say(response, 404, id, 'This run has no report. raft-lab check writes it from the history.');
  });
  app.post('/runs/:run/acts', onlyWith(token), express.json(), async ({ params, body }, response) => {
    const act = actSchema.safeParse(body);
    if (driven === undefined || driven.run !== params.run || !act.success) {
      response.status(400).type('text').send('The page asked for something that cannot be done to this run.');
      return;
    }
    try {
      await driven.act(act.data);
      response.status(204).end();
    } catch (error) {
      response.status(409).type('text').send(messageOf(error));
    }
  });

  app.use((_request, response) => say(response, 404, 'No such page', 'Nothing is at this address.'));
  app.use(answerError);
  return app;
}

const answerError: ErrorRequestHandler = (error: unknown, _request, response, _next) => {
  say(response, 500, 'This page cannot be shown', messageOf(error));
};

function say(response: Response, status: number, title: string, sentence: string): void {
  response.status(status).send(messagePage(title, sentence));
}

function sayUnknown(response: Response, id: string): void {
  say(response, 404, 'No such run', `The store has no run "${id}". It may have been removed.`);
}

function judged(run: StoredRun | undefined): JudgedRun[] {
  return run?.state.kind === 'judged' ? [{ id: run.id, results: run.state.results }] : [];
}

/** The values of a field in an address, which may be there any number of times. */
function wordsIn(value: unknown): string[] {
  return [value].flat().filter((one) => typeof one === 'string');
}

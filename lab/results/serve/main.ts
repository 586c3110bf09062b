/**
 * The entry point of the web server process, which shows a run in progress and the other stored runs. The
 * process exits once the run is over and no browser has been connected for a while.
 */
import { existsSync } from 'node:fs';
import { setPriority } from 'node:os';
import { join } from 'node:path';
import type { ButtonAction } from './actions.ts';
import type { ServerMessage, ActionReply, ServerTask } from './server-process.ts';
import { startServer } from './server.ts';

/** The server's Unix nice value. It is high, so that the nodes under test get the CPU first. */
const lowPriority = 10;
const idleCheckEveryMs = 1_000;
/**
 * How long the server stays up while no browser is connected. The user may have left the live page to read
 * the report, and may come back.
 */
const quietMsMax = 300_000;

const waiting = new Map<number, (reply: ActionReply) => void>();
let calls = 0;

process.once('message', (run) => void show(run as ServerTask));

async function show({ store, run, isDriven }: ServerTask): Promise<void> {
  setPriority(lowPriority);
  const server = await startServer({
    store,
    port: 0,
    ...(isDriven ? { driven: { run, perform: requestAction } } : {}),
  });
  process.on('message', (reply: ActionReply) => waiting.get(reply.number)?.(reply));
  process.once('disconnect', () => {
    for (const [number, resolve] of waiting) resolve({ number, problem: 'The run has finished.' });
  });
  const path = `runs/${encodeURIComponent(run)}/`;
  send({ link: server.url + path, oneTimeLink: server.oneTimeLink(path) });
  setInterval(() => {
    const isUnused = !process.connected && server.quietMs() > quietMsMax;
    if (isUnused || !existsSync(join(store, run))) process.exit(0);
  }, idleCheckEveryMs);
}

/** Forwards an action to the parent process, which controls the cluster, and waits for the reply. */
async function requestAction(action: ButtonAction): Promise<void> {
  if (!process.connected) throw new Error('The run has finished.');
  calls += 1;
  const number = calls;
  const { promise, resolve } = Promise.withResolvers<ActionReply>();
  waiting.set(number, resolve);
  send({ number, action });
  const { problem } = await promise;
  waiting.delete(number);
  if (problem !== undefined) throw new Error(problem);
}

function send(what: ServerMessage): void {
  process.send?.(what, () => undefined);
}

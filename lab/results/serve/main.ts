/** The process that shows one run, and the store around it. It ends by itself. */
import { existsSync } from 'node:fs';
import { setPriority } from 'node:os';
import { join } from 'node:path';
import type { ButtonAct } from './acts.ts';
import type { CompanionMessage, CompanionReply, CompanionTask } from './companion.ts';
import { startServer } from './server.ts';

/** The run comes first. */
const lowPriority = 10;
const lookEveryMs = 1_000;
/** Its reader may be at the report, which needs no server, and come back. */
const quietMsMax = 300_000;

const waiting = new Map<number, (reply: CompanionReply) => void>();
let calls = 0;

process.once('message', (run) => void show(run as CompanionTask));

async function show({ store, run, isDriven }: CompanionTask): Promise<void> {
  setPriority(lowPriority);
  const server = await startServer({ store, port: 0, ...(isDriven ? { driven: { run, act: ask } } : {}) });
  process.on('message', (reply: CompanionReply) => waiting.get(reply.number)?.(reply));
  process.once('disconnect', () => {
    for (const [number, hear] of waiting) hear({ number, problem: 'The run is over.' });
  });
  const token = isDriven ? `#token=${server.token}` : '';
  call({ link: `${server.url}runs/${encodeURIComponent(run)}/${token}` });
  setInterval(() => {
    const isUnused = !process.connected && server.quietMs() > quietMsMax;
    if (isUnused || !existsSync(join(store, run))) process.exit(0);
  }, lookEveryMs);
}

/** Has the run's process do it. */
async function ask(act: ButtonAct): Promise<void> {
  if (!process.connected) throw new Error('The run is over.');
  calls += 1;
  const number = calls;
  const { promise, resolve } = Promise.withResolvers<CompanionReply>();
  waiting.set(number, resolve);
  call({ number, act });
  const { problem } = await promise;
  waiting.delete(number);
  if (problem !== undefined) throw new Error(problem);
}

function call(what: CompanionMessage): void {
  process.send?.(what, () => undefined);
}

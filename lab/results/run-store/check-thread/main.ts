/** The entry point of a `CheckThread`. */
import { parentPort, workerData } from 'node:worker_threads';
import { certainViolation } from '../../../check/certain-violation.ts';
import type { HistoryEvent } from '../../../formats/history/history.ts';
import type { MessageLine } from '../../../formats/history/messages.ts';
import type { Plan } from '../../../formats/plan/plan.ts';
import type { NewRecords } from '../../../run/live-check.ts';

const run = { plan: workerData as Plan, history: [] as HistoryEvent[], messages: [] as MessageLine[] };

parentPort?.on('message', (request: NewRecords | 'check') => {
  if (request === 'check') parentPort?.postMessage(certainViolation(run));
  else {
    run.history.push(...request.events);
    run.messages.push(...request.messages);
  }
});

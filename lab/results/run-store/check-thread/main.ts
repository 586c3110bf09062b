/** The entry point of a `CheckThread`. */
import { parentPort, workerData } from 'node:worker_threads';
import { LiveChecker } from '../../../check/live-checker.ts';
import type { MessageLine } from '../../../formats/history/messages.ts';
import type { Plan } from '../../../formats/plan/plan.ts';
import type { NewRecords } from '../../../run/live-check.ts';

const messages: MessageLine[] = [];
const checker = new LiveChecker(workerData as Plan, messages);

parentPort?.on('message', (request: NewRecords | 'check') => {
  if (request === 'check') parentPort?.postMessage(checker.check());
  else {
    checker.add(request.events);
    messages.push(...request.messages);
  }
});

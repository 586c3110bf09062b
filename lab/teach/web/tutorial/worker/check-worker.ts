/** The entry point of the worker that runs the checks, one at a time. */
import { messageOf } from '../../../../support/lab-error.ts';
import type { CheckEvent, FromWorker, ToWorker } from '../protocol.ts';
import { runCheck } from './run-check.ts';

declare function postMessage(message: FromWorker): void;
declare function addEventListener(
  type: 'message',
  listener: (event: { readonly data: ToWorker }) => void,
): void;

const aliveMs = 250;

let cancel = new AbortController();
let last = Promise.resolve();

addEventListener('message', ({ data: { id, request } }) => {
  cancel.abort();
  cancel = new AbortController();
  const { signal } = cancel;
  const emit = (event: CheckEvent): void => postMessage({ id, event });
  last = last.then(async () => {
    if (request === undefined || signal.aborted) return;
    const alive = setInterval(() => postMessage({ id }), aliveMs);
    await runCheck(request, signal, emit).catch((error: unknown) =>
      emit({ kind: 'done', failure: { verdict: 'error', headline: messageOf(error) }, printed: '' }),
    );
    clearInterval(alive);
  });
});

/** The entry point of the worker with TypeScript's language service. */
import type { TypeRequest } from '../type-protocol.ts';
import { typeService } from './type-service.ts';

declare function postMessage(message: { readonly result?: unknown }): void;
declare function addEventListener(
  type: 'message',
  listener: (event: { readonly data: TypeRequest }) => void,
): void;

addEventListener('message', ({ data: { query, given } }) => {
  try {
    postMessage({ result: Reflect.apply(typeService[query], undefined, given) });
  } catch {
    // Some half-typed code fails an assertion of the service, which still works for the next text.
    postMessage({});
  }
});

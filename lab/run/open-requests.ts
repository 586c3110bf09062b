import { EndpointError } from '../adapters/endpoint.ts';
import type { RequestGuard } from './client/store-client.ts';

/** Lets a run that has found a violation give up its requests, whose timeouts and retries could take seconds. */
export class OpenRequests {
  readonly #rejections = new Set<(error: EndpointError) => void>();
  #state: 'open' | 'abandoned' | 'reopened' = 'open';

  readonly track: RequestGuard = (send) =>
    new Promise((resolve, reject) => {
      if (this.#state === 'abandoned') throw new EndpointError('not-sent', 'the run has stopped');
      const forget = (): boolean => this.#rejections.delete(reject);
      this.#rejections.add(reject);
      const sent = send();
      sent.then(resolve, reject);
      sent.then(forget, forget);
    });

  /** Lets all further requests complete. */
  reopen(): void {
    this.#state = 'reopened';
  }

  /** Ends the open requests with an unknown outcome, and sends no more. */
  abandon(): void {
    if (this.#state !== 'open') return;
    this.#state = 'abandoned';
    for (const reject of this.#rejections) reject(new EndpointError('timeout', 'the run has stopped'));
  }
}

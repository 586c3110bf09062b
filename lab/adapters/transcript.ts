/** Records what an adapter sends to a store and what it receives, so that a set-up error or a failure can show both. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { excerpt } from '../support/excerpt.ts';
import { messageOf } from '../support/lab-error.ts';
import { redact } from '../support/secrets.ts';

export interface RawExchange {
  readonly request: string;
  response: string;
  /** Set for an HTTP response. */
  status?: number | undefined;
}

const exchangesMax = 3;
const current = new AsyncLocalStorage<ExchangeLog>();

export class ExchangeLog {
  #exchanges: RawExchange[] = [];
  #isOpen = true;

  /** The transcript of the `record` call that the caller runs in, if any. */
  static get current(): ExchangeLog | undefined {
    const transcript = current.getStore();
    return transcript !== undefined && transcript.#isOpen ? transcript : undefined;
  }

  /** The latest distinct requests. A response is redacted again, because the adapter may have kept a secret from it. */
  get exchanges(): readonly RawExchange[] {
    return this.#exchanges.map((exchange) => ({ ...exchange, response: redact(exchange.response) }));
  }

  async record<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await current.run(this, work);
    } finally {
      this.#isOpen = false;
    }
  }

  add(request: string, response: Promise<{ readonly status?: number; readonly body: string }>): void {
    const earlier = this.#exchanges.find((other) => other.request === excerpt(request));
    const exchange = earlier ?? { request: excerpt(request), response: 'none in time' };
    const others = this.#exchanges.filter((other) => other !== exchange);
    this.#exchanges = [...others, exchange].slice(-exchangesMax);
    response.then(
      ({ status, body }) => Object.assign(exchange, { status, response: excerpt(`${status ?? ''} ${body}`) }),
      (error: unknown) => {
        // The last of several polls is cut short, and an earlier response says more.
        if (exchange.status === undefined) exchange.response = excerpt(`none: ${messageOf(error)}`);
      },
    );
  }
}

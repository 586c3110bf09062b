import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../../formats/history/history.ts';
import type { Guarantees } from '../../formats/history/guarantees.ts';
import { NodeStartError } from '../../cluster/cluster.ts';
import { EndpointError, type Endpoint, type EndpointResponse } from '../../adapters/endpoint.ts';
import { messageOf } from '../../support/lab-error.ts';
import { extendedLimitMs, stallMsMin, waitFactorMax } from '../../support/overload.ts';
import { parseJson } from '../../support/parse-json.ts';
import { processorWaitMs } from '../../os/proc.ts';

/** Each start of a node is noticed up to this much late, so it is well below an election timeout. */
const pollIntervalMs = 50;
/** A starting node may accept a request and never respond. That must not use up its whole time to start. */
const pollTimeoutMs = 1000;
/** Each sample of whether the node sleeps searches all processes. */
const sleepSamplesPerTimeout = 20;

export interface ReadinessOptions {
  readonly node: NodeId;
  /** An endpoint that bypasses all injected faults. */
  readonly endpoint: Endpoint;
  readonly readyTimeoutMs: number;
  /** Aborts when the node exits. Its reason is the error to reject with. */
  readonly signal: AbortSignal;
  /** Returns the node's last output, for the error. */
  readonly output: () => string;
  readonly guarantees: Guarantees;
  /**
   * While the cluster lacks a majority, the timeout does not run for a node that needs its peers to start.
   */
  readonly lacksMajority?: (() => boolean) | undefined;
  readonly whyUnreachable?: () => string | undefined;
  /** Returns the total time that processes on this machine have waited for a CPU. */
  readonly processorWaitMs?: () => number;
  /** Whether the node needs neither a CPU nor a disk at this moment. */
  readonly isAsleep?: () => boolean;
}

/**
 * Waits until `GET /status` returns 200 with a JSON object. Rejects with the signal's reason or with a
 * `NodeStartError`: `not-ready` on timeout, or `bad-status` as soon as a 200 response has any other body.
 *
 * The timeout allows for a busy machine. Time that processes spend waiting for a CPU extends the timeout, and
 * a stall of the lab's event loop restarts it. Neither helps a node that has slept for the whole timeout without
 * listening.
 */
export async function untilReady(options: ReadinessOptions): Promise<void> {
  const { node, endpoint, readyTimeoutMs, signal, output } = options;
  const waitedMs = options.processorWaitMs ?? processorWaitMs;
  let [beganMs, waitedBeforeMs] = [performance.now(), waitedMs()];
  let untilMs = beganMs + waitFactorMax * readyTimeoutMs;
  let lastProblem: string | undefined;
  const sleepMeter = new SleepMeter(options);
  while (!sleepMeter.isOverLimit) {
    signal.throwIfAborted();
    const isExcused = !options.guarantees.startsAlone && options.lacksMajority?.() === true;
    if (isExcused) {
      [beganMs, waitedBeforeMs] = [performance.now(), waitedMs()];
      untilMs = beganMs + waitFactorMax * readyTimeoutMs;
    }
    const limitMs = extendedLimitMs(readyTimeoutMs, waitedMs() - waitedBeforeMs);
    const leftMs = isExcused ? limitMs : Math.ceil(Math.min(beganMs + limitMs, untilMs) - performance.now());
    if (leftMs <= 0) break;
    const timeoutMs = Math.min(pollTimeoutMs, leftMs);
    let response: EndpointResponse | undefined;
    try {
      response = await endpoint.send({ method: 'GET', path: '/status', timeoutMs });
    } catch (error) {
      sleepMeter.onFailedPoll(error);
      // The last poll gets only the time left until the deadline, so its timeout says little about the node.
      // In that case, report the error of the previous poll.
      const cutShort =
        timeoutMs < pollTimeoutMs && error instanceof EndpointError && error.code === 'timeout';
      if (!cutShort || lastProblem === undefined) lastProblem = messageOf(error);
    }
    signal.throwIfAborted();
    if (response?.status === 200) {
      if (isJsonObject(response.body)) return;
      throw new NodeStartError(
        node,
        'bad-status',
        `${node}: GET /status returned 200 with a body that is not a JSON object: ${quote(response.body)}. The contract's last section lists its fields.`,
        output(),
      );
    }
    if (response !== undefined) lastProblem = describeResponse(response, options.guarantees);
    const asleepMs = performance.now();
    await sleep(Math.min(pollIntervalMs, leftMs), undefined, { signal }).catch(() => signal.throwIfAborted());
    if (performance.now() - asleepMs > pollIntervalMs + stallMsMin)
      [beganMs, waitedBeforeMs] = [performance.now(), waitedMs()];
  }
  throw notReady(options, lastProblem, sleepMeter.isOverLimit);
}

/** Estimates for how long a node that refuses connections has slept. A late sample counts no more than another. */
class SleepMeter {
  readonly #options: ReadinessOptions;
  #sampledMs = performance.now();
  #samplesAsleep = 0;

  constructor(options: ReadinessOptions) {
    this.#options = options;
  }

  get isOverLimit(): boolean {
    return this.#samplesAsleep >= sleepSamplesPerTimeout;
  }

  onFailedPoll(error: unknown): void {
    const { readyTimeoutMs, isAsleep } = this.#options;
    if (performance.now() - this.#sampledMs < readyTimeoutMs / sleepSamplesPerTimeout) return;
    this.#sampledMs = performance.now();
    if (error instanceof EndpointError && error.code === 'not-sent' && isAsleep?.() === true)
      this.#samplesAsleep += 1;
  }
}

function notReady(
  options: ReadinessOptions,
  lastProblem: string | undefined,
  wasAsleep: boolean,
): NodeStartError {
  const { node, readyTimeoutMs, output } = options;
  const expected = options.guarantees.usesLabProtocols
    ? 'GET /status at RAFT_LISTEN_CLIENT must return 200'
    : 'it must respond as the adapter describes';
  const why = options.whyUnreachable?.() ?? `${expected}. Last seen: ${lastProblem ?? 'nothing'}.`;
  const message = `${node} was not ready ${readyTimeoutMs} ms after its start: ${why}`;
  return Object.assign(new NodeStartError(node, 'not-ready', message, output()), { wasAsleep });
}

/** With an adapter, the lab has made this response from the adapter's error, so its status is not the node's. */
function describeResponse({ status, body }: EndpointResponse, { usesLabProtocols }: Guarantees): string {
  const { title } = (parseJson(body) ?? {}) as { readonly title?: unknown };
  return usesLabProtocols || typeof title !== 'string'
    ? `status ${status}: ${quote(body)}`
    : title.replace(/\.$/, '');
}

function isJsonObject(text: string): boolean {
  const value = parseJson(text);
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function quote(body: string): string {
  return JSON.stringify(body.length > 200 ? `${body.slice(0, 200)}…` : body);
}

import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../formats/history/history.ts';
import { NodeStartError } from './cluster.ts';
import { EndpointError, type Endpoint, type EndpointResponse } from './adapters/endpoint.ts';
import { messageOf } from '../support/lab-error.ts';
import { extendedLimitMs, stallMsMin, waitFactorMax } from '../support/overload.ts';
import { parseJson } from '../support/parse-json.ts';
import { processorWaitMs } from './process/proc.ts';

const pollIntervalMs = 50;
const pollTimeoutMs = 1000;

export interface ReadinessOptions {
  readonly node: NodeId;
  /** An entrance that no fault disturbs. */
  readonly endpoint: Endpoint;
  readonly readyTimeoutMs: number;
  /** Aborted, with the error to reject with, when the node has ended. */
  readonly signal: AbortSignal;
  /** The node's last output, for the error. */
  readonly output: () => string;
  /** For how long, in all, something on this machine has waited for a processor. */
  readonly processorWaitMs?: () => number;
}

/**
 * Resolves when `GET /status` answers 200 with a JSON object. Rejects with the signal's reason or with a
 * `NodeStartError`: `not-ready` after the limit, `bad-status` at once when the node answers 200 with anything
 * else. Time in which processes of this machine waited for a processor does not count against the node, and if the
 * lab itself stood still, the node has its time from then on.
 */
export async function untilReady(options: ReadinessOptions): Promise<void> {
  const { node, endpoint, readyTimeoutMs, signal, output } = options;
  const waitedMs = options.processorWaitMs ?? processorWaitMs;
  let [beganMs, waitedBeforeMs] = [performance.now(), waitedMs()];
  const untilMs = beganMs + waitFactorMax * readyTimeoutMs;
  let lastProblem: string | undefined;
  for (;;) {
    signal.throwIfAborted();
    const limitMs = extendedLimitMs(readyTimeoutMs, waitedMs() - waitedBeforeMs);
    const leftMs = Math.ceil(Math.min(beganMs + limitMs, untilMs) - performance.now());
    if (leftMs <= 0) break;
    const timeoutMs = Math.min(pollTimeoutMs, leftMs);
    let answer: EndpointResponse | undefined;
    try {
      answer = await endpoint.send({ method: 'GET', path: '/status', timeoutMs });
    } catch (error) {
      // The last poll ends with the node's time, however soon that is: its silence is no news.
      const cutShort =
        timeoutMs < pollTimeoutMs && error instanceof EndpointError && error.code === 'timeout';
      if (!cutShort || lastProblem === undefined) lastProblem = messageOf(error);
    }
    signal.throwIfAborted();
    if (answer?.status === 200) {
      if (isJsonObject(answer.body)) return;
      throw new NodeStartError(
        node,
        'bad-status',
        `${node}: GET /status answered 200 with something that is not a JSON object: ${quote(answer.body)}. The contract's last section lists its fields.`,
        output(),
      );
    }
    if (answer !== undefined) lastProblem = `an answer of ${answer.status}: ${quote(answer.body)}`;
    const asleepMs = performance.now();
    await sleep(Math.min(pollIntervalMs, leftMs), undefined, { signal }).catch(() => signal.throwIfAborted());
    if (performance.now() - asleepMs > pollIntervalMs + stallMsMin)
      [beganMs, waitedBeforeMs] = [performance.now(), waitedMs()];
  }
  throw new NodeStartError(
    node,
    'not-ready',
    `${node} was not ready ${readyTimeoutMs} ms after its start: GET /status at RAFT_LISTEN_CLIENT has to answer 200. Last seen: ${lastProblem ?? 'nothing'}.`,
    output(),
  );
}

function isJsonObject(text: string): boolean {
  const value = parseJson(text);
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function quote(body: string): string {
  return JSON.stringify(body.length > 200 ? `${body.slice(0, 200)}…` : body);
}

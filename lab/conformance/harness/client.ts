/**
 * Sends client and operator requests to the node, and records every request and response in the transcript.
 */
import type { RegisterRequest } from '@raft-lab/workloads';
import { statusSchema, type NodeId, type Status } from '../../formats/history/history.ts';
import type { ClientOutcome } from '../../run/client/outcome.ts';
import { registerClient, type RegisterClient } from '../../run/client/register-client.ts';
import type { EndpointResponse } from '../../adapters/endpoint.ts';
import { afterStatus } from './known-state.ts';
import { ignoreNoResponse } from './outcome.ts';
import type { HarnessContext } from './peers.ts';
import { realNode } from './settings.ts';

/** The default timeout of a request in the node contract. */
const limitMs = 2_000;
const bodyShown = 200;

interface OperatorRequest {
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
  /**
   * The leadership transfer or membership change that a 200 response confirms. The harness later checks that
   * the node's RPCs agree with this confirmation.
   */
  readonly claim?: { readonly successor: NodeId } | { readonly voters: readonly NodeId[] };
}

export class HarnessClient {
  hasSwapped = false;
  readonly #harness: HarnessContext;
  readonly #registers: RegisterClient;

  constructor(harness: HarnessContext) {
    const { cluster } = harness;
    this.#harness = harness;
    this.#registers = registerClient({
      endpoint: () => cluster.endpoint(realNode, 'observer'),
      timeNs: () => cluster.clock.nowNs(),
    });
  }

  /** @param id the `Idempotency-Key`, which identifies the client and its request */
  write(key: string, value: string, id?: string): Promise<ClientOutcome> {
    return this.#perform(`PUT ${key} = ${value.slice(0, bodyShown)}`, { f: 'write', key, value }, id);
  }

  /** Compare-and-set: writes `to` if the register holds `from`. */
  swap(key: string, from: string | null, to: string, id?: string): Promise<ClientOutcome> {
    this.hasSwapped = true;
    if (from !== null) this.#harness.judge.responses.comparedValues.add(from);
    return this.#perform(`CAS ${key} from ${from} to ${to}`, { f: 'cas', key, from, to }, id);
  }

  read(key: string): Promise<ClientOutcome> {
    return this.#perform(`GET ${key}`, { f: 'read', key });
  }

  /** Resolves with undefined if the node's status is not that of the contract. */
  async status(): Promise<Status | undefined> {
    const response = await this.operate('GET', '/status');
    const status = statusIn(response);
    if (status !== undefined) this.#harness.judge.transcript.addAlias(status, response);
    return status;
  }

  /** Requests a leadership transfer. Resolves with undefined on a timeout. */
  requestTransfer(to: NodeId, timeoutMs = limitMs): Promise<EndpointResponse | undefined> {
    const request = { body: { to }, timeoutMs, claim: { successor: to } };
    return this.operate('POST', '/leader', request).catch(ignoreNoResponse);
  }

  /** Requests a membership change. Resolves with the HTTP status, or with undefined on a timeout. */
  async requestMembers(
    timeoutMs: number,
    voters: readonly NodeId[],
    learners: readonly NodeId[] = [],
  ): Promise<number | undefined> {
    const { etag = '"0"' } = (await this.operate('GET', '/membership')).headers;
    const request = {
      body: { voters, learners },
      headers: { 'if-match': etag },
      timeoutMs,
      claim: { voters },
    };
    const { index, messages } = this.#harness.judge;
    for (const known of messages.voterConfigs) index.addChangeRequest(known.voters, voters);
    return (await this.operate('PUT', '/membership', request).catch(ignoreNoResponse))?.status;
  }

  /** Sends a request to an administrative route of the node contract. */
  async operate(
    method: 'GET' | 'PUT' | 'POST',
    path: string,
    { body, headers, timeoutMs = limitMs, claim }: OperatorRequest = {},
  ): Promise<EndpointResponse> {
    const { cluster, time, judge, evidence } = this.#harness;
    const text = body === undefined ? undefined : JSON.stringify(body);
    const request = [method, path, text].filter((part) => part !== undefined).join(' ');
    const recordResponse = judge.clientCalls({ method, path }, request);
    const sentNs = time.nowNs;
    // The harness polls /status for its own bookkeeping. Such a response therefore does not count as evidence
    // that the test case checked anything.
    const countResponse = path === '/status' ? undefined : evidence.clientCalls();
    const response = await cluster.endpoint(realNode, 'observer').send({
      method,
      path,
      timeoutMs,
      headers: { 'content-type': 'application/json', authorization: `Bearer ${cluster.token}`, ...headers },
      ...(text === undefined ? {} : { body: text }),
    });
    const status = path === '/status' ? statusIn(response) : undefined;
    if (status !== undefined) judge.states.node = afterStatus(judge.states.node, status);
    const isSuccess = response.status >= 200 && response.status < 300;
    recordResponse(response, `${response.status} ${response.body.slice(0, bodyShown)}`, isSuccess);
    countResponse?.(response.status === 200);
    if (response.status === 200 && claim !== undefined)
      judge.responses.toOperator.push({
        node: realNode,
        sentNs,
        timeNs: time.nowNs,
        witness: response,
        ...claim,
      });
    return response;
  }

  /**
   * Sends a register request and waits at most `limitMs` for its outcome. If the response to a write arrives
   * later, it is still recorded and checked against the node's RPCs.
   */
  async #perform(description: string, request: RegisterRequest, id?: string): Promise<ClientOutcome> {
    const { time, judge, evidence, replayed } = this.#harness;
    const says = id === undefined ? description : `${description}, request ${id}`;
    const recordResponse = judge.clientCalls(request, says, id);
    const approach = { first: realNode, next: () => undefined, idempotencyKey: id };
    const countResponse = evidence.clientCalls();
    const recordOutcome = (outcome: ClientOutcome): ClientOutcome => {
      if (isResponse(outcome)) countResponse(outcome.type === 'ok');
      recordResponse(outcome, describeOutcome(outcome), isServed(outcome));
      return outcome;
    };
    if (request.f === 'read') {
      const { outcome } = await this.#registers.perform(request, { ...approach, timeoutMs: limitMs });
      return recordOutcome(outcome);
    }
    const value = request.f === 'write' ? request.value : request.to;
    const write = { node: realNode, value, sentNs: time.nowNs, request: id };
    judge.responses.openWrites.set(write, request);
    const timeoutMs = limitMs + time.livenessTimeoutMs;
    const { replayedCommands } = judge;
    const responding = this.#registers.perform(request, { ...approach, timeoutMs }).then((result) => {
      // A replayed command carries the marks with which the node recognizes its own requests, which no command
      // of a real peer would. If the node received one in the meantime, it may have taken it for this write.
      const isDoubtful = result.outcome.type === 'ok' && judge.replayedCommands > replayedCommands;
      const outcome = isDoubtful ? this.#unknownOutcome(request, 'maybe') : result.outcome;
      if (outcome.type === 'ok' && request.f === 'write' && id === undefined)
        replayed.overwritten(request.key);
      const isWrite = outcome.type !== 'ok' || outcome.answer.f !== 'cas' || outcome.answer.value.swapped;
      if (isWrite)
        judge.responses.toClients.push({
          ...write,
          outcome: outcome.type,
          timeNs: time.nowNs,
          witness: result.outcome,
        });
      judge.responses.openWrites.delete(write);
      recordOutcome(result.outcome);
      return outcome;
    });
    return (await time.within(responding, limitMs)) ?? this.#unknownOutcome(request, 'timeout');
  }

  /** Returns an outcome that is no response of the node. Citing it cites the request. */
  #unknownOutcome(request: RegisterRequest, error: string): ClientOutcome {
    const outcome = { type: 'info', error } as const;
    this.#harness.judge.transcript.addAlias(outcome, request);
    return outcome;
  }
}

function statusIn({ body }: EndpointResponse): Status | undefined {
  try {
    return statusSchema.safeParse(JSON.parse(body)).data;
  } catch {
    return undefined;
  }
}

export const isServed = ({ type }: ClientOutcome): boolean => type === 'ok';

/** Returns false if the request never reached the node. */
export function wasSent(outcome: ClientOutcome | undefined): boolean {
  return outcome?.type !== 'fail' || outcome.error !== 'not-sent';
}

function isResponse(outcome: ClientOutcome): boolean {
  return outcome.type === 'ok' || (wasSent(outcome) && !['timeout', 'closed'].includes(outcome.error));
}

/** Returns the value that a read returned, or undefined if it did not succeed. */
export function valueIn(outcome: ClientOutcome | undefined): string | null | undefined {
  return outcome?.type === 'ok' && outcome.answer.f === 'read' ? outcome.answer.value : undefined;
}

export function describeOutcome(outcome: ClientOutcome): string {
  if (outcome.type !== 'ok') return outcome.error;
  const value = valueIn(outcome);
  return value === undefined ? '200' : `200, ${JSON.stringify(value)}`;
}

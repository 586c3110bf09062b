/** A client and an operator of the node, with every request and answer in the conversation. */
import type { RegisterRequest } from '@raft-lab/workloads';
import type { NodeId } from '../../formats/history/history.ts';
import type { Outcome } from '../../run/client/outcome.ts';
import { registerClient, type RegisterClient } from '../../run/client/register-client.ts';
import type { EndpointResponse } from '../../cluster/adapters/endpoint.ts';
import { ifSilent } from './outcome.ts';
import type { SceneBasics } from './peers.ts';
import { realNode } from './settings.ts';

const limitMs = 2_000;
const bodyShown = 200;

interface OperatorRequest {
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
  /** An answer of 200 promises that this is done. */
  readonly wish?: { readonly successor: NodeId } | { readonly voters: readonly NodeId[] };
}

export class HarnessClient {
  hasSwapped = false;
  readonly #harness: SceneBasics;
  readonly #registers: RegisterClient;

  constructor(harness: SceneBasics) {
    const { cluster } = harness;
    this.#harness = harness;
    this.#registers = registerClient({
      endpoint: () => cluster.endpoint(realNode, 'observer'),
      timeNs: () => cluster.clock.nowNs(),
    });
  }

  /** @param id names the client and its request (`Idempotency-Key`) */
  write(key: string, value: string, id?: string): Promise<Outcome> {
    return this.#perform(`PUT ${key} = ${value.slice(0, bodyShown)}`, { f: 'write', key, value }, id);
  }

  /** Writes `to` if the register holds `from`. */
  swap(key: string, from: string | null, to: string, id?: string): Promise<Outcome> {
    this.hasSwapped = true;
    if (from !== null) this.#harness.judge.promises.comparedValues.add(from);
    return this.#perform(`CAS ${key} from ${from} to ${to}`, { f: 'cas', key, from, to }, id);
  }

  read(key: string): Promise<Outcome> {
    return this.#perform(`GET ${key}`, { f: 'read', key });
  }

  /** Asks the leading node to hand over. Resolves with undefined if no answer comes in time. */
  requestTransfer(to: NodeId, timeoutMs = limitMs): Promise<EndpointResponse | undefined> {
    const request = { body: { to }, timeoutMs, wish: { successor: to } };
    return this.operate('POST', '/leader', request).catch(ifSilent);
  }

  /** Asks the leading node for a configuration. Resolves with the status, or with undefined if no answer comes in time. */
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
      wish: { voters },
    };
    return (await this.operate('PUT', '/membership', request).catch(ifSilent))?.status;
  }

  /** A call of the contract that is none of the registers'. */
  async operate(
    method: 'GET' | 'PUT' | 'POST',
    path: string,
    { body, headers, timeoutMs = limitMs, wish }: OperatorRequest = {},
  ): Promise<EndpointResponse> {
    const { cluster, time, judge, evidence } = this.#harness;
    const text = body === undefined ? undefined : JSON.stringify(body);
    const request = [method, path, text].filter((part) => part !== undefined).join(' ');
    judge.say('client', realNode, 'request', request);
    const askedNs = time.nowNs;
    // The lab reads the status for its own purposes.
    const countResponse = path === '/status' ? undefined : evidence.clientCalls();
    const answer = await cluster.endpoint(realNode, 'observer').send({
      method,
      path,
      timeoutMs,
      headers: { 'content-type': 'application/json', authorization: `Bearer ${cluster.token}`, ...headers },
      ...(text === undefined ? {} : { body: text }),
    });
    judge.say(realNode, 'client', 'answer', `${answer.status} ${answer.body.slice(0, bodyShown)}`);
    countResponse?.(answer.status === 200);
    if (answer.status === 200 && wish !== undefined)
      judge.promises.toOperator.push({ node: realNode, askedNs, timeNs: time.nowNs, ...wish });
    return answer;
  }

  /** An answer that comes too late for the scene is still held against the messages. */
  async #perform(says: string, request: RegisterRequest, id?: string): Promise<Outcome> {
    const { time, judge, evidence } = this.#harness;
    judge.say('client', realNode, 'request', id === undefined ? says : `${says}, request ${id}`);
    const approach = { first: realNode, next: () => undefined, idempotencyKey: id };
    const countResponse = evidence.clientCalls();
    const record = (outcome: Outcome): Outcome => {
      if (isResponse(outcome)) countResponse(outcome.type === 'ok');
      judge.say(realNode, 'client', 'answer', describeOutcome(outcome));
      return outcome;
    };
    if (request.f === 'read') {
      const { outcome } = await this.#registers.perform(request, { ...approach, timeoutMs: limitMs });
      return record(outcome);
    }
    const value = request.f === 'write' ? request.value : request.to;
    const write = { node: realNode, value, askedNs: time.nowNs, request: id };
    judge.promises.openWrites.add(write);
    const timeoutMs = limitMs + time.patienceMs;
    const answering = this.#registers.perform(request, { ...approach, timeoutMs }).then(({ outcome }) => {
      const isDone = outcome.type !== 'ok' || outcome.answer.f !== 'cas' || outcome.answer.value.swapped;
      if (isDone) judge.promises.toClients.push({ ...write, outcome: outcome.type, timeNs: time.nowNs });
      judge.promises.openWrites.delete(write);
      return record(outcome);
    });
    return (await time.within(answering, limitMs)) ?? { type: 'info', error: 'timeout' };
  }
}

/** False if the request never reached the node. */
export function wasSent(outcome: Outcome | undefined): boolean {
  return outcome?.type !== 'fail' || outcome.error !== 'not-sent';
}

function isResponse(outcome: Outcome): boolean {
  return outcome.type === 'ok' || (wasSent(outcome) && !['timeout', 'closed'].includes(outcome.error));
}

/** The value that a read was answered with; undefined if it was not. */
export function valueIn(outcome: Outcome | undefined): string | null | undefined {
  return outcome?.type === 'ok' && outcome.answer.f === 'read' ? outcome.answer.value : undefined;
}

export function describeOutcome(outcome: Outcome): string {
  if (outcome.type !== 'ok') return outcome.error;
  const { answer } = outcome;
  return answer.f === 'read' ? `200, ${JSON.stringify(answer.value)}` : '200';
}

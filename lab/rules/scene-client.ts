/** A client of the node that is asked, with every request and answer in the conversation. */
import type { RegisterRequest } from '@raft-lab/workloads';
import * as z from 'zod';
import type { EndpointAnswer } from '../systems/endpoint.ts';
import type { Outcome } from '../run/client/outcome.ts';
import { registerClient, type RegisterClient } from '../run/client/register-client.ts';
import { askedNode } from './asked-cluster.ts';
import type { ScenePeers } from './scene-peers.ts';

const limitMs = 2_000;
const bodyShown = 200;

/** Requests of an operator that an answer of 200 grants, by their paths. */
const granted = {
  '/leader': z.object({ to: z.string() }).transform(({ to }) => ({ successor: to })),
  '/membership': z.object({ voters: z.array(z.string()) }),
} as const;

export class SceneClient {
  hasSwapped = false;
  readonly #scene: ScenePeers;
  readonly #registers: RegisterClient;

  constructor(scene: ScenePeers) {
    const { cluster } = scene;
    this.#scene = scene;
    this.#registers = registerClient({
      endpoint: () => cluster.endpoint(askedNode, 'observer'),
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
    if (from !== null) this.#scene.promises.compared.add(from);
    return this.#perform(`CAS ${key} from ${from} to ${to}`, { f: 'cas', key, from, to }, id);
  }

  read(key: string): Promise<Outcome> {
    return this.#perform(`GET ${key}`, { f: 'read', key });
  }

  /** A call of the contract that is none of the registers'. */
  async operate(
    method: 'GET' | 'PUT' | 'POST',
    path: string,
    body?: unknown,
    headers: Readonly<Record<string, string>> = {},
    timeoutMs = limitMs,
  ): Promise<EndpointAnswer> {
    const text = body === undefined ? undefined : JSON.stringify(body);
    const request = [method, path, text].filter((part) => part !== undefined).join(' ');
    this.#scene.say('client', askedNode, 'request', request);
    const { cluster } = this.#scene;
    const askedNs = this.#scene.time.nowMs * 1e6;
    const answer = await cluster.endpoint(askedNode, 'observer').send({
      method,
      path,
      timeoutMs,
      headers: {
        'content-type': 'application/json',
        authorization: `Bearer ${cluster.token}`,
        ...headers,
      },
      ...(text === undefined ? {} : { body: text }),
    });
    this.#scene.say(askedNode, 'client', 'answer', `${answer.status} ${answer.body.slice(0, bodyShown)}`);
    if (answer.status === 200 && (path === '/leader' || path === '/membership')) {
      const { data } = granted[path].safeParse(body);
      const timeNs = this.#scene.time.nowMs * 1e6;
      if (data !== undefined)
        this.#scene.promises.granted.push({ node: askedNode, askedNs, timeNs, ...data });
    }
    return answer;
  }

  /** An answer that comes too late for the scene is still held against the messages. */
  async #perform(says: string, request: RegisterRequest, id?: string): Promise<Outcome> {
    const scene = this.#scene;
    scene.say('client', askedNode, 'request', id === undefined ? says : `${says}, request ${id}`);
    const approach = { first: askedNode, next: () => undefined, idempotencyKey: id };
    if (request.f === 'read') {
      const { outcome } = await this.#registers.perform(request, { ...approach, timeoutMs: limitMs });
      scene.say(askedNode, 'client', 'answer', outcomeInWords(outcome));
      return outcome;
    }
    const value = request.f === 'write' ? request.value : request.to;
    const openWrite = { node: askedNode, value, askedNs: scene.time.nowMs * 1e6, request: id };
    scene.promises.unanswered.add(openWrite);
    const timeoutMs = limitMs + scene.time.patienceMs;
    const answering = this.#registers.perform(request, { ...approach, timeoutMs }).then(({ outcome }) => {
      const isDone = outcome.type !== 'ok' || outcome.answer.f !== 'cas' || outcome.answer.value.swapped;
      if (isDone)
        scene.promises.told.push({ ...openWrite, outcome: outcome.type, timeNs: scene.time.nowMs * 1e6 });
      scene.promises.unanswered.delete(openWrite);
      scene.say(askedNode, 'client', 'answer', outcomeInWords(outcome));
      return outcome;
    });
    return (await scene.time.within(answering, limitMs)) ?? { type: 'info', error: 'timeout' };
  }
}

export function outcomeInWords(outcome: Outcome): string {
  if (outcome.type !== 'ok') return outcome.error;
  const { answer } = outcome;
  return answer.f === 'read' ? `200, ${JSON.stringify(answer.value)}` : '200';
}

/** The operations of a YAML adapter with HTTP requests. Only a recognised response has a definite outcome. */
import type { NodeId } from '../../formats/history/history.ts';
import type { AdapterStatus, NodeHandle } from '../adapter.ts';
import { isValue, type Operations } from './encoding.ts';
import { exchange, type Exchange } from './exchange.ts';
import { isSuccess } from './responses.ts';
import type { AcknowledgedRequest, RequestTemplate, Store } from './schema.ts';
import { fill, nodesOf, type Scope } from './scope.ts';

/** Any other body could be an error message. */
const plainSuccess = ['/^("?ok"?|true)?$/i'];
const plainMissing = ['404 /^$/'];

export function httpOperations(store: Store, scopeOf: (node: NodeHandle) => Scope): Operations {
  const { read, write, cas, status, refused = [] } = store;
  if (read === undefined || write === undefined) throw new TypeError('the store has no requests');
  async function send(
    node: NodeHandle,
    template: RequestTemplate,
    data: Readonly<Record<string, string>>,
  ): Promise<Exchange> {
    const sent = await exchange(node, template, { ...scopeOf(node), data });
    if (sent.matches(refused, 'any')) node.refuse('not-leader', sent.describe());
    return sent;
  }
  return {
    async read(node, key) {
      const sent = await send(node, read, { key });
      if (sent.matches(read.missing ?? plainMissing, [404])) return null;
      const text = sent.select(read.value ?? '.') ?? '';
      const value = read.base64 === true ? Buffer.from(text, 'base64').toString() : text;
      if (isSuccess(sent.status) && isValue(value)) return value;
      throw sent.unrecognised('Describe it with read.value, read.missing or refused');
    },
    async write(node, key, value) {
      const sent = await send(node, write, { key, value });
      if (!sent.matches(write.ok ?? plainSuccess))
        throw sent.unrecognised('Describe it with write.ok or refused');
    },
    ...(cas && {
      async compareAndSet(node, key, from, value) {
        const request = from === null ? cas.create : cas.request;
        if (request === undefined) return node.refuse('unsupported', 'the adapter has no cas.create');
        const sent = await send(node, { ...cas, request }, { key, from: from ?? '', value });
        if (sent.matches(cas.mismatch, [404, 409, 412])) return false;
        if (sent.matches(cas.ok ?? plainSuccess)) return true;
        throw sent.unrecognised('Describe it with cas.ok, cas.mismatch or refused');
      },
    }),
    ...(status && { status: (node) => statusOf(node, status, scopeOf(node)) }),
  };
}

/** Sends a request of `setup` or `joinRequest`. Its result is no evidence, so by default any 2xx will do. */
export async function administer(
  node: NodeHandle,
  request: AcknowledgedRequest,
  scope: Scope,
): Promise<void> {
  const sent = await exchange(node, request, scope);
  if (request.ok === undefined ? !isSuccess(sent.status) : !sent.matches(request.ok))
    throw sent.unrecognised('If that is a success, describe it with ok');
}

type StatusFields = NonNullable<Store['status']>;

async function statusOf(node: NodeHandle, fields: StatusFields, scope: Scope): Promise<AdapterStatus> {
  const sent = await exchange(node, fields, scope);
  // Some stores fail this request while they have no leader.
  if (sent.status >= 500) return {};
  if (!isSuccess(sent.status) && fields.isLeader === undefined)
    throw sent.unrecognised('Check status.request');
  const role = roleOf(sent, fields);
  const status = {
    ...(role && { role }),
    ...(fields.leader !== undefined && { leader: nodeNamed(sent.select(fields.leader), fields, scope) }),
  };
  if (fields.term === undefined) return status;
  const term = sent.select(fields.term) ?? '';
  if (/^\d+$/.test(term)) return { ...status, term: Number(term) };
  // Some stores omit the term, or report -1, until their first election.
  if (role !== 'leader') return status;
  throw sent.unrecognised('Make status.term point to a number');
}

function roleOf(sent: Exchange, { role, isLeader }: StatusFields): AdapterStatus['role'] {
  if (isLeader !== undefined) return sent.matches(isLeader) ? 'leader' : 'follower';
  if (role === undefined) return undefined;
  const text = sent.select(role) ?? '';
  if (!/[a-z]/i.test(text) || /^(true|false)$/i.test(text))
    throw sent.unrecognised('Make status.role point to the name of a role, or use status.isLeader');
  // "StateLeader" and "Role.LEADER" name a leader, but "not leader" and "PreLeader" do not.
  if (/^(\w*(state|role|status|raft)[\W_]*)?leader$/i.test(text)) return 'leader';
  return /candidate/i.test(text) ? 'candidate' : 'follower';
}

function nodeNamed(text: string | undefined, { name }: StatusFields, scope: Scope): NodeId | null {
  const spellings = [text, text?.replace(/^\w+:\/\//, '').replace(/:\d+\/?$/, '')];
  const templates = name === undefined ? ['{id}', '{ip}'] : [name];
  const isNamed = (id: NodeId): boolean =>
    templates.some((template) => spellings.includes(fill(template, { ...scope, id })));
  return nodesOf(scope).find(isNamed) ?? null;
}

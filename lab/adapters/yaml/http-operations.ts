/** The operations of a YAML adapter with HTTP requests. Only a recognised response has a definite outcome. */
import type { AdapterStatus, NodeHandle } from '../adapter.ts';
import { statusCounts } from '../client-program/protocol.ts';
import { isValue, type AdapterOperations } from './encoding.ts';
import { exchange, type StoreExchange } from './exchange.ts';
import { memoized } from './memoized.ts';
import { isSuccess } from './responses.ts';
import type { RequestTemplate, Store } from './schema.ts';
import { nodeNamed, type Scope } from './scope.ts';

/** Any other body could be an error message. */
const plainMissing = ['404 /^$/'];

export function httpOperations(store: Store, scopeOf: (node: NodeHandle) => Scope): AdapterOperations {
  const { read, write, cas, append, status, refused = [] } = store;
  if (read === undefined || write === undefined) throw new TypeError('the store has no requests');
  async function send(
    node: NodeHandle,
    template: RequestTemplate,
    data: Readonly<Record<string, string>>,
  ): Promise<StoreExchange> {
    const sent = await exchange(node, template, { ...scopeOf(node), data });
    if (sent.matches(refused, 'any')) node.refuse('not-leader', sent.describe());
    return sent;
  }
  return {
    async read(node, key) {
      const sent = await send(node, read, { key });
      if (sent.matches(read.missing ?? plainMissing, [404], { allowsPart: true })) return null;
      const text = sent.select(read.value ?? '.') ?? '';
      const value = read.base64 === true ? Buffer.from(text, 'base64').toString() : text;
      if (isSuccess(sent.status) && isValue(value)) return value;
      throw sent.unrecognised('Describe it with read.value, read.missing or refused');
    },
    async write(node, key, value) {
      const sent = await send(node, write, { key, value });
      if (!sent.confirms(write.ok)) throw sent.unrecognised('Describe it with write.ok or refused');
    },
    ...(cas && {
      async compareAndSet(node, key, from, value) {
        const request = from === null ? cas.create : cas.request;
        if (request === undefined) return node.refuse('unsupported', 'the adapter has no cas.create');
        const sent = await send(node, { ...cas, request }, { key, from: from ?? '', value });
        if (sent.matches(cas.mismatch, [404, 409, 412])) return false;
        if (sent.confirms(cas.ok)) return true;
        throw sent.unrecognised('Describe it with cas.ok, cas.mismatch or refused');
      },
    }),
    ...(append && {
      async append(node, key, value) {
        const sent = await send(node, append, { key, value });
        if (!sent.confirms(append.ok)) throw sent.unrecognised('Describe it with append.ok or refused');
      },
    }),
    ...(status && { status: (node) => statusOf(node, status, scopeOf(node)) }),
  };
}

type StatusFields = NonNullable<Store['status']>;

async function statusOf(node: NodeHandle, fields: StatusFields, scope: Scope): Promise<AdapterStatus> {
  const sent = await exchange(node, fields, scope);
  // Some stores fail this request while they have no leader.
  if (sent.status >= 500) return {};
  if (!isSuccess(sent.status) && fields.isLeader === undefined)
    throw sent.unrecognised('Check status.request');
  const role = roleOf(sent, fields);
  const status: { -readonly [Name in keyof AdapterStatus]: AdapterStatus[Name] } = role ? { role } : {};
  if (fields.leader !== undefined)
    status.leader = nodeNamed(sent.select(fields.leader), fields.name, scope) ?? null;
  // Many stores omit these fields until their first entry or snapshot.
  for (const name of statusCounts) {
    const count = countAt(sent, fields[name]);
    if (count !== undefined) status[name] = count;
  }
  const term = countAt(sent, fields.term);
  if (term !== undefined) status.term = term;
  if (term !== undefined || fields.term === undefined) return status;
  // Some stores omit the term, or report -1, until their first election.
  if (role !== 'leader') return status;
  throw sent.unrecognised('Make status.term point to a number');
}

function roleOf(sent: StoreExchange, { role, isLeader }: StatusFields): AdapterStatus['role'] {
  if (isLeader !== undefined) return sent.confirms(isLeader) ? 'leader' : 'follower';
  if (role === undefined) return undefined;
  const named = roleNamed(sent.select(role) ?? '');
  if (named !== undefined) return named;
  throw sent.unrecognised('Make status.role point to the name of a role, or use status.isLeader');
}

const roleNamed = memoized((text): AdapterStatus['role'] => {
  if (!/[a-z]/i.test(text) || /^(true|false)$/i.test(text)) return undefined;
  // In "NodeType.LEADER" and "raft.LeaderState@1f", the last part that has a role decides.
  const part = text.split(/\.|::/).findLast((each) => /leader|leading|follow|candidate/i.test(each)) ?? '';
  const words = part.replaceAll(/(?<=[a-z])(?=[A-Z])|[\W_]+/g, ' ').toLowerCase();
  if (words.includes('candidate')) return 'candidate';
  const isDenied =
    /follow|learner|\b(no[nt]?|pre|ex|former|lost|without|waiting|unknown|false)(\b|lead)/.test(words);
  return /lead(er|ing)(state|role)?\b/.test(words) && !isDenied ? 'leader' : 'follower';
});

function countAt(sent: StoreExchange, selector: string | undefined): number | undefined {
  const text = selector === undefined ? '' : (sent.select(selector) ?? '');
  return /^\d+$/.test(text) ? Number(text) : undefined;
}

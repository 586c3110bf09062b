/** Implements an adapter's operations with a program that reads and writes JSON lines (docs/test/client-program.md). */
import { randomUUID } from 'node:crypto';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { Watchdog } from '../../os/watchdog/watchdog.ts';
import type { Adapter, MemberChange, Members, NodeHandle } from '../adapter.ts';
import { EndpointError } from '../endpoint.ts';
import { ExchangeLog } from '../transcript.ts';
import { clientListeners } from './client-events.ts';
import { ClientPool, type ClientLimits } from './client-pool.ts';
import type { ChangeRequest, ClientOperation, ClientRequest, ClientResponse, ResultOf } from './protocol.ts';

export interface ClientProgramOptions {
  /** The command, which runs on the lab's machine without a shell. */
  readonly argv: readonly [string, ...string[]];
  /** The command's working directory. */
  readonly directory: string;
  /** What the program implements. `read` and `write` need not be listed. */
  readonly operations?: readonly ClientOperation[] | undefined;
}

type ClientMethods = Pick<
  Adapter,
  | 'read'
  | 'write'
  | 'compareAndSet'
  | 'append'
  | 'status'
  | 'members'
  | 'transfer'
  | 'snapshot'
  | 'maintain'
  | 'digest'
> & {
  dispose(token: string): Promise<void>;
};

/** A program may compile itself when it starts, and its library may overrun a timeout without being hung. */
const defaultLimits: ClientLimits = { startMs: 60_000, lateMs: 1_000, hungMs: 10_000 };
/** The variable by which the watchdog finds descendants that have left their process group. */
const markName = 'RAFT_LAB_CLIENT';

export function clientProgram(options: ClientProgramOptions, limits = defaultLimits): ClientMethods {
  const { operations = [] } = options;
  // A closed entry stays, so that a request after the end of its cluster starts no process.
  const clusters = new Map<string, ClusterClients>();
  const clientsOf = (token: string): ClusterClients => {
    const clients = clusters.get(token) ?? new ClusterClients(token, { ...options, ...limits });
    clusters.set(token, clients);
    return clients;
  };
  async function call<Request extends ClientRequest>(
    node: NodeHandle,
    request: Request,
  ): Promise<ResultOf<Request['op']>> {
    const pending = clientsOf(node.token).send(node, request);
    ExchangeLog.current?.add(
      JSON.stringify(request),
      pending.then(({ line }) => ({ body: line })),
    );
    const response = await pending;
    if (response.ok) return response.result as ResultOf<Request['op']>;
    if (response.isRefused) node.refuse('not-leader', response.error);
    throw new Error(response.error);
  }
  async function perform(node: NodeHandle, request: ClientRequest): Promise<void> {
    await call(node, request);
  }
  const members: Members = {
    ...(operations.includes('add') && {
      add: (node, _id, _address, to) => perform(node, requestFor('add', to)),
    }),
    ...(operations.includes('promote') && {
      promote: (node, _id, to) => perform(node, requestFor('promote', to)),
    }),
    ...(operations.includes('remove') && {
      remove: (node, _id, to) => perform(node, requestFor('remove', to)),
    }),
    ...(operations.includes('set') && { set: (node, to) => perform(node, requestFor('set', to)) }),
    ...(operations.includes('list') && {
      async list(node) {
        const { voters, learners } = await call(node, { op: 'list' });
        if (voters === null || voters.length === 0) throw new Error(`${node.id} lists no voters`);
        return { voters: voters.toSorted(), learners: learners?.toSorted() ?? [] };
      },
    }),
  };
  return {
    read: async (node, key) => (await call(node, { op: 'read', key })).value,
    write: (node, key, value) => perform(node, { op: 'write', key, value }),
    ...(operations.includes('cas') && {
      compareAndSet: async (node, key, from, to) => (await call(node, { op: 'cas', key, from, to })).swapped,
    }),
    ...(operations.includes('append') && {
      append: (node, key, value) => perform(node, { op: 'append', key, value }),
    }),
    ...(operations.includes('status') && {
      async status(node) {
        const { role, leader, term, ...counts } = await call(node, { op: 'status' });
        return {
          role,
          // If a leader named itself here, a membership change would wait for a new node to name it too.
          leader: leader ?? null,
          // No leader has the term 0, but an unset number is often serialized as 0.
          ...(typeof term === 'number' && term > 0 && { term }),
          ...Object.fromEntries(Object.entries(counts).filter(([, count]) => typeof count === 'number')),
        };
      },
    }),
    ...(Object.keys(members).length > 0 && { members }),
    ...(operations.includes('transfer') && {
      transfer: (node, member) => perform(node, { op: 'transfer', member }),
    }),
    ...(operations.includes('snapshot') && { snapshot: (node) => perform(node, { op: 'snapshot' }) }),
    ...(operations.includes('maintain') && { maintain: (node) => perform(node, { op: 'maintain' }) }),
    ...(operations.includes('digest') && {
      async digest(node) {
        const { hash, index } = await call(node, { op: 'digest' });
        return { appliedHash: hash, appliedIndex: index };
      },
    }),
    dispose: (token) => clientsOf(token).close(),
  };
}

function requestFor(op: ChangeRequest['op'], { subject, settings, voters }: MemberChange): ChangeRequest {
  return {
    op,
    member: subject.id,
    memberIp: settings.ips?.get(subject.id),
    memberAddress: subject.address,
    voters,
  };
}

/** The client processes of one cluster. Each address has its own, so that a blocked node delays no other. */
class ClusterClients {
  readonly #token: string;
  readonly #options: ClientProgramOptions & ClientLimits;
  readonly #mark = randomUUID();
  readonly #pools = new Map<string, ClientPool>();
  #watchdog: Promise<Watchdog | undefined> | undefined;
  #closed: Promise<void> | undefined;
  #failure: LabError | undefined;
  #hasWorked = false;

  constructor(token: string, options: ClientProgramOptions & ClientLimits) {
    this.#token = token;
    this.#options = options;
  }

  async send(node: NodeHandle, request: ClientRequest): Promise<ClientResponse> {
    if (this.#closed === undefined) this.#watchdog ??= this.#startWatchdog();
    const watchdog = await this.#watchdog;
    if (watchdog === undefined || this.#closed !== undefined)
      throw new EndpointError('not-sent', this.#failure?.message ?? 'the cluster has ended');
    const pool = this.#pools.get(node.address) ?? this.#createPool(node, watchdog);
    this.#pools.set(node.address, pool);
    const response = await pool.send(request, node.leftMs);
    this.#hasWorked ||= response.ok;
    return response;
  }

  close(): Promise<void> {
    return (this.#closed ??= this.#endProcesses());
  }

  async #endProcesses(): Promise<void> {
    await Promise.all([...this.#pools.values()].map((pool) => pool.close()));
    this.#pools.clear();
    await (await this.#watchdog)?.[Symbol.asyncDispose]();
  }

  async #startWatchdog(): Promise<Watchdog | undefined> {
    try {
      const watchdog = await Watchdog.start();
      watchdog.guard({ kind: 'environment', variable: `${markName}=${this.#mark}` });
      return watchdog;
    } catch (error) {
      this.#fail(new LabError('environment', messageOf(error)));
      return undefined;
    }
  }

  #createPool({ id, address }: NodeHandle, watchdog: Watchdog): ClientPool {
    return new ClientPool({
      ...this.#options,
      node: { id, address },
      environment: { [markName]: this.#mark },
      watchdog,
      onFailure: (error) => this.#fail(error),
      onCrash: (error) => {
        if (this.#hasWorked) clientListeners.get(this.#token)?.onStall({ node: id, message: error.message });
        else this.#fail(error);
      },
      onLate: ({ op }) => {
        const message = `The client program did not respond to a ${op} request for ${id} in time, so the store may only seem unavailable. Make it give up after "timeoutMs" (docs/test/client-program.md).`;
        clientListeners.get(this.#token)?.onStall({ node: id, message });
      },
    });
  }

  #fail(error: LabError): void {
    this.#failure = error;
    clientListeners.get(this.#token)?.onFailure(error);
    void this.close();
  }
}

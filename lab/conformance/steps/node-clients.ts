/**
 * Executes the steps in which a client sends the node a request, and records the operations in the client
 * history.
 */
import { largeValue } from '../harness/commands.ts';
import { ignoreNoResponse } from '../harness/outcome.ts';
import { valueIn } from '../harness/client.ts';
import { realNode } from '../harness/settings.ts';
import type { ClientOutcome } from '../../run/client/outcome.ts';
import type { ClientHistory } from './client-history.ts';
import type { CorrectPeers } from './correct-peers.ts';
import type { StepOf } from './steps.ts';

/** A client write, which may be sent several times under the same idempotency key. */
interface ClientWrite {
  readonly key: string;
  readonly value: string;
  /** The idempotency key: the client's name and a request number. */
  readonly id: string;
  /** Completes the operation in the history. Undefined once the outcome is known. */
  end: ReturnType<ClientHistory['invoke']> | undefined;
  /**
   * True if the write has certainly not taken effect: it is unsent, or the node rejected every attempt. The
   * next attempt is recorded in the history as a new operation.
   */
  isRefused: boolean;
  isUnknown: boolean;
  /** The number of attempts that have no response yet. */
  waiting: number;
}

/**
 * A `write` step that accepts any key. Scenarios use only x and y, but the final liveness check writes to z.
 */
type WriteStep = Omit<StepOf<'write'>, 'do' | 'key'> & { readonly key: string };
type OpenFlag = Pick<StepOf<'write'>, 'open'>;

/**
 * How long to wait for a response that a correct node sends at once. The timeout is generous, to allow for an
 * overloaded machine.
 */
const responseTimeoutMs = 2_000;
/** How long to wait at the end for responses that are still outstanding. */
const lateResponsesMs = 300;

export class NodeClients {
  readonly #peers: CorrectPeers;
  readonly #expectsResponse: () => boolean;
  readonly #writes: ClientWrite[] = [];
  readonly #requests: Promise<unknown>[] = [];

  /**
   * @param expectsResponse returns whether the node is leader and can reach a majority, so that it should
   * respond promptly
   */
  constructor(peers: CorrectPeers, expectsResponse: () => boolean) {
    this.#peers = peers;
    this.#expectsResponse = expectsResponse;
  }

  /** Resolves with the type of the outcome, or with undefined if no response came in time. */
  write({ key, client, large, open }: WriteStep): Promise<ClientOutcome['type'] | undefined> {
    const number = this.#writes.length + 1;
    // The clients' names must differ from the names that the lab used when it probed the node. The snapshot
    // from that probe may still contain sessions of the earlier clients.
    const name = `tester${client ?? 1}`;
    // A client has only one request in flight, so a concurrent write uses a new client.
    const isBusy = this.#writes.some(({ id, waiting }) => waiting > 0 && id.startsWith(`${name}/`));
    const id = `${name}${isBusy ? `-${number}` : ''}/${number}`;
    const state = { end: undefined, isRefused: true, isUnknown: false, waiting: 0 };
    const write = { key, value: `c-${number}${large === true ? largeValue : ''}`, id, ...state };
    this.#writes.push(write);
    return this.#send(write, { open });
  }

  async retry({ back, open }: Omit<StepOf<'retry'>, 'do'>): Promise<ClientOutcome['type'] | undefined> {
    const write = this.#writes.at(-1 - back);
    return write && this.#send(write, { open });
  }

  /**
   * Sends a compare-and-set. It compares against the value of the latest write to `key` that was sent to the
   * node, even if that write failed.
   */
  async swap({ key, open }: StepOf<'swap'>): Promise<void> {
    const { history, harness } = this.#peers;
    const from = this.#writes.findLast((write) => write.key === key)?.value ?? null;
    const to = `s-${this.#requests.length + 1}`;
    const end = history.invoke(realNode, { f: 'cas', key, value: { from, to } });
    const swapping = harness.client.swap(key, from, to).then((outcome) => {
      if (outcome.type === 'fail') end({ type: 'fail' }, outcome);
      if (outcome.type === 'ok' && outcome.answer.f === 'cas')
        end({ type: 'ok', value: outcome.answer.value }, outcome);
    });
    await this.#awaitResponse(swapping, { open });
  }

  async read({ key, open }: Pick<StepOf<'read'>, 'key' | 'open'>): Promise<boolean> {
    const end = this.#peers.history.invoke(realNode, { f: 'read', key });
    const reading = this.#peers.harness.client.read(key).then((outcome) => {
      const value = valueIn(outcome);
      if (value !== undefined) end({ type: 'ok', value }, outcome);
      return value !== undefined;
    });
    return (await this.#awaitResponse(reading, { open })) ?? false;
  }

  async requestSnapshot(): Promise<void> {
    await this.#awaitResponse(this.#peers.harness.client.operate('POST', '/snapshot'));
  }

  /** Waits briefly for outstanding responses, so that they are checked too. */
  async finish(): Promise<void> {
    await this.#peers.harness.time.within(Promise.all(this.#requests), lateResponsesMs);
  }

  #send(write: ClientWrite, how: OpenFlag): Promise<ClientOutcome['type'] | undefined> {
    const { history, harness } = this.#peers;
    const { key, value } = write;
    if (write.isRefused) write.end = history.invoke(realNode, { f: 'write', key, value });
    write.isRefused = false;
    write.waiting += 1;
    const id = harness.features.includes('idempotency') ? write.id : undefined;
    const writing = harness.client.write(key, value, id).then((outcome) => {
      const { type } = outcome;
      write.waiting -= 1;
      write.isUnknown ||= type === 'info';
      // The operation stays open if its outcome is unknown. Even if this attempt was rejected, another
      // attempt of the same write may have taken effect.
      if (type === 'info' || (type === 'fail' && (write.isUnknown || write.waiting > 0))) return type;
      write.isRefused = type === 'fail' && write.end !== undefined;
      write.end?.({ type }, outcome);
      write.end = undefined;
      return type;
    });
    return this.#awaitResponse(writing, how);
  }

  /**
   * Waits a limited time for the response, so that a blocked request does not delay later steps. A response
   * that arrives later is still recorded.
   */
  async #awaitResponse<T>(request: Promise<T>, { open }: OpenFlag = {}): Promise<T | undefined> {
    const { harness } = this.#peers;
    const response = request.catch(ignoreNoResponse);
    // Avoid an unhandled rejection. If the request fails after this method has returned, `finish` throws the
    // error.
    response.catch(() => undefined);
    this.#requests.push(response);
    if (open === true) return undefined;
    return harness.time.within(response, this.#expectsResponse() ? responseTimeoutMs : harness.paceMs);
  }
}

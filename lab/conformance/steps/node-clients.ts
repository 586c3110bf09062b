/** Clients of the node in a small test. Their requests and answers are kept for the checker. */
import { largeValue } from '../harness/commands.ts';
import { ifSilent } from '../harness/outcome.ts';
import { valueIn } from '../harness/client.ts';
import { realNode } from '../harness/settings.ts';
import type { Outcome } from '../../run/client/outcome.ts';
import type { ClientAnswers } from './client-history.ts';
import type { RightPeers } from './correct-peers.ts';
import type { StepOf } from './steps.ts';

/** A write of a client, which may be sent several times as one request. */
interface ClientWrite {
  readonly key: string;
  readonly value: string;
  /** Names the client and its request. */
  readonly id: string;
  /** Undefined when it is known whether it took effect. */
  end: ReturnType<ClientAnswers['begin']> | undefined;
  /** It certainly did not happen, so that the same request is a new write. */
  isRefused: boolean;
  isUnknown: boolean;
  /** How often it was sent and not answered yet. */
  waiting: number;
}

/** The end writes to a register that no step uses. */
type WriteStep = Omit<StepOf<'write'>, 'do' | 'key'> & { readonly key: string };
type OpenFlag = Pick<StepOf<'write'>, 'open'>;

/** Limits for what a right node does at once if the machine has time for it. */
const answersWithinMs = 2_000;
const lateAnswersMs = 300;

export class NodeClients {
  readonly #peers: RightPeers;
  readonly #expectsAnswer: () => boolean;
  readonly #writes: ClientWrite[] = [];
  readonly #requests: Promise<unknown>[] = [];

  /** @param expectsAnswer whether the node leads, and has a majority: else no right answer may come */
  constructor(peers: RightPeers, expectsAnswer: () => boolean) {
    this.#peers = peers;
    this.#expectsAnswer = expectsAnswer;
  }

  /** @returns what the client heard in time */
  write({ key, client, large, open }: WriteStep): Promise<Outcome['type'] | undefined> {
    const number = this.#writes.length + 1;
    // A snapshot from another session may remember the requests of the clients there.
    const name = `tester${client ?? 1}`;
    // A client has one request open at a time.
    const isBusy = this.#writes.some(({ id, waiting }) => waiting > 0 && id.startsWith(`${name}/`));
    const id = `${name}${isBusy ? `-${number}` : ''}/${number}`;
    const state = { end: undefined, isRefused: true, isUnknown: false, waiting: 0 };
    const write = { key, value: `c-${number}${large === true ? largeValue : ''}`, id, ...state };
    this.#writes.push(write);
    return this.#send(write, { open });
  }

  async retry({ back, open }: Omit<StepOf<'retry'>, 'do'>): Promise<Outcome['type'] | undefined> {
    const write = this.#writes.at(-1 - back);
    return write && this.#send(write, { open });
  }

  /** Writes if the register holds what a client has last written to it. */
  async swap({ key, open }: StepOf<'swap'>): Promise<void> {
    const { answers, harness } = this.#peers;
    const from = this.#writes.findLast((write) => write.key === key)?.value ?? null;
    const to = `s-${this.#requests.length + 1}`;
    const end = answers.begin(realNode, { f: 'cas', key, value: { from, to } });
    const swapping = harness.client.swap(key, from, to).then((outcome) => {
      if (outcome.type === 'fail') end({ type: 'fail' });
      if (outcome.type === 'ok' && outcome.answer.f === 'cas')
        end({ type: 'ok', value: outcome.answer.value });
    });
    await this.#awaitAnswer(swapping, { open });
  }

  async read({ key, open }: Pick<StepOf<'read'>, 'key' | 'open'>): Promise<boolean> {
    const end = this.#peers.answers.begin(realNode, { f: 'read', key });
    const reading = this.#peers.harness.client.read(key).then((outcome) => {
      const value = valueIn(outcome);
      if (value !== undefined) end({ type: 'ok', value });
      return value !== undefined;
    });
    return (await this.#awaitAnswer(reading, { open })) ?? false;
  }

  async askForSnapshot(): Promise<void> {
    await this.#awaitAnswer(this.#peers.harness.client.operate('POST', '/snapshot'));
  }

  /** Late answers count, too. */
  async finish(): Promise<void> {
    await this.#peers.harness.time.within(Promise.all(this.#requests), lateAnswersMs);
  }

  #send(write: ClientWrite, how: OpenFlag): Promise<Outcome['type'] | undefined> {
    const { lesson, answers, harness } = this.#peers;
    const { key, value } = write;
    if (write.isRefused) write.end = answers.begin(realNode, { f: 'write', key, value });
    write.isRefused = false;
    write.waiting += 1;
    const id = lesson.features.includes('idempotency') ? write.id : undefined;
    const writing = harness.client.write(key, value, id).then(({ type }) => {
      write.waiting -= 1;
      write.isUnknown ||= type === 'info';
      // Refused once, it may still have happened when it was sent another time.
      if (type === 'info' || (type === 'fail' && (write.isUnknown || write.waiting > 0))) return type;
      write.isRefused = type === 'fail' && write.end !== undefined;
      write.end?.({ type });
      write.end = undefined;
      return type;
    });
    return this.#awaitAnswer(writing, how);
  }

  /** A request that has to wait does not hold up the next steps. Its answer counts when it comes. */
  async #awaitAnswer<T>(request: Promise<T>, { open }: OpenFlag = {}): Promise<T | undefined> {
    const { harness, lesson } = this.#peers;
    const answer = request.catch(ifSilent);
    // An error of an open request is thrown by `finish`.
    answer.catch(() => undefined);
    this.#requests.push(answer);
    if (open === true) return undefined;
    return harness.time.within(answer, this.#expectsAnswer() ? answersWithinMs : lesson.paceMs);
  }
}

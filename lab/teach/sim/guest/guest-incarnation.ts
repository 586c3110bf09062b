/** Runs a guest as a node: gives it one event at a time, and carries out the effects. */
import type { EndpointRequest } from '../../../adapters/endpoint.ts';
import { findException } from '../../../formats/history/find-exception.ts';
import { Backlog } from './backlog.ts';
import { GuestUsage } from './guest-usage.ts';
import { GuestEnded, type Guest, type GuestProgram } from './guest.ts';
import { openGuest } from './open-guest.ts';
import { clientEvent, formatEvent, parseResponse, type Effect, type GuestEvent } from './protocol.ts';
import { linesIn } from './stack-lines.ts';
import { tracedScripts } from './typescript/traced-scripts.ts';
import type { HttpReply } from '../../../sim/world/sim-endpoint.ts';
import { InputQueue, type InputOrder } from '../../../sim/world/input-queue.ts';
import { nsPerMs } from '../../../sim/world/virtual-time.ts';
import type { SourceLine } from '../../../formats/recording/program-run.ts';
import { GuestObserver } from './guest-observer.ts';
import { GuestRecorder, type PeerRequest } from './guest-recorder.ts';
import type { NodeEvent, NodeProcess, SourceLocator } from '../../../sim/cluster/node-process.ts';
import type { ProgramHost } from '../machine/program-machine.ts';
import { reportCrash } from '../../../support/crash-watch.ts';
import { ProgramExit } from '../../../sim/cluster/program-exit.ts';
import { LimitExceeded } from '../../../sim/cluster/limits.ts';
import { dataFolder, type DiskFile } from '../machine/memory-disk.ts';
import { sourcesOf, stuckLine } from '../../../explain/marks/source-lines.ts';

/** The simulation protocol promises this interval. */
const tickNs = 10 * nsPerMs;
/** How many times longer an event may take if the guest also reports its statements or its state. */
const reportingFactor = 5;
/** The simulation protocol sends `timeout` after this time. */
const clientTimeoutNs = 10_000 * nsPerMs;
const journalPath = `${dataFolder}/journal`;
const problemStatus = { unsupported: 501, 'precondition-required': 428 };

interface Queued {
  readonly event: GuestEvent;
  /** The sender, if the event is a message. */
  readonly peer?: string;
}

interface GuestOptions {
  /** For the inputs that wait at the same time. By default, that of arrival. */
  readonly order: InputOrder | undefined;
  /** Whether the guest reports its state. */
  readonly inspects: boolean;
}

export class GuestIncarnation implements NodeProcess<NodeEvent>, SourceLocator {
  readonly source: SourceLocator = this;
  readonly #program: GuestProgram;
  readonly #host: ProgramHost;
  readonly #guest: Guest;
  readonly #usage: GuestUsage;
  readonly #backlog: Backlog;
  readonly #observer: GuestObserver;
  readonly #recorder: GuestRecorder | undefined;
  readonly #journal: DiskFile;
  /** The events and the effects that wait while the node is in a flush to a stalled disk. */
  readonly #events: InputQueue<Queued>;
  #effects: (Effect | 'ready')[] = [];
  readonly #clients = new Map<number, { readonly path: string; dueNs: number }>();
  readonly #requests = new Map<number, PeerRequest>();
  readonly #isOrdered: boolean;
  readonly #start: GuestEvent;
  #nextTickNs: number;
  /** With an order, a restarted node is busy until its first tick, which can then precede any other input. */
  readonly #busyUntilNs: number;
  #lastLine: SourceLine | undefined;

  constructor(program: GuestProgram, host: ProgramHost, { order, inspects }: GuestOptions) {
    const { id, seed, disk, context } = host;
    const { nodes, voters, heartbeatMs, electionMs, snapshotEntries, recordsStacks } = context;
    this.#program = program;
    this.#host = host;
    this.#observer = new GuestObserver(program, host);
    this.#recorder = host.recorder && new GuestRecorder(host.recorder, program.sources, this.#requests);
    this.#journal = disk.files.get(journalPath) ?? { data: new Uint8Array(), flushed: new Uint8Array() };
    disk.files.set(journalPath, this.#journal);
    const records = Buffer.from(this.#journal.data).toString().split('\n').slice(0, -1);
    this.#events = new InputQueue(order);
    this.#isOrdered = order !== undefined;
    this.#start = {
      event: 'start',
      ...{ id, nodes, voters: voters.includes(id) ? voters : [], heartbeatMs, electionMs, snapshotEntries },
      seed: seed >>> 0,
      journal: records.map((record): unknown => JSON.parse(record)),
      trace: recordsStacks,
      ...(recordsStacks && { scripts: tracedScripts(program) }),
      ...(inspects && { inspect: true }),
    };
    this.#nextTickNs = context.time.nowNs() + tickNs;
    this.#busyUntilNs = this.#isOrdered && records.length > 0 ? this.#nextTickNs : 0;
    this.#guest = openGuest(program);
    this.#usage = new GuestUsage(context.usage);
    const factor = recordsStacks || inspects ? reportingFactor : 1;
    this.#backlog = new Backlog(this.#guest, (factor * tickNs) / nsPerMs);
  }

  receive(input: NodeEvent): void {
    this.#host.run(() => {
      try {
        this.#host.wakeAt(this.#step(input));
      } catch (error) {
        throw this.#usage.explain(error);
      }
    });
  }

  /** Returns when the guest needs its next timer. */
  #step(input: NodeEvent): number {
    const nowNs = this.#host.context.time.nowNs();
    if (input.kind === 'start') this.#handle({ event: this.#start });
    const isTimer = input.kind === 'start' || input.kind === 'timer';
    // To be ordered, all inputs of an instant must be queued first. A timer of the same instant comes behind them.
    const gathers = this.#isOrdered && (!isTimer || nowNs >= this.#nextTickNs);
    if (isTimer) this.#tick();
    else if (input.kind === 'client') this.#serve(input.id, input.request);
    else this.#queueMessage(input);
    if (gathers) return nowNs;
    for (
      let next;
      this.#carryOutEffects() && nowNs >= this.#busyUntilNs && (next = this.#events.take()) !== undefined;
    )
      this.#handle(next);
    return this.#nextTickNs;
  }

  /** The error for a guest shows the line separately, so the message does not name it. */
  locateLimit(): { readonly at: SourceLine | undefined } {
    return { at: this.#lastLine };
  }

  recordCrash(): void {
    const { id: node, output, context } = this.#host;
    const { message = output.tail.trimEnd().split('\n').at(-1) ?? '', ownFrame: frame } =
      findException(output.tail, 'last') ?? {};
    const frames = linesIn(output.tail, this.#program.sources);
    // Python prints the innermost frame last.
    const at = output.tail.includes('most recent call last') ? frames.at(-1) : undefined;
    const [innermost = at ?? frames[0]] = linesIn(`${frame?.file}:${frame?.line}`, this.#program.sources);
    const stack = innermost && { goroutine: 0, state: 'running', frames: [innermost] };
    context.observed.crashes.push({ node, atNs: context.time.nowNs(), message, stack });
    this.#recorder?.crashed(message, innermost);
    reportCrash({ message: `${node} crashed in the simulator.`, output: output.tail });
  }

  end(): void {
    this.#guest.close();
  }

  #tick(): void {
    const nowNs = this.#host.context.time.nowNs();
    if (nowNs < this.#nextTickNs) return;
    this.#nextTickNs = nowNs + tickNs;
    for (const [client, waiting] of this.#clients) {
      if (waiting.dueNs > nowNs) continue;
      waiting.dueNs = Infinity;
      this.#events.add({ event: { event: 'timeout', client } }, 'client', client);
    }
    this.#events.add({ event: { event: 'tick' } }, 'tick');
  }

  #queueMessage(input: Extract<NodeEvent, { kind: 'request' | 'response' }>): void {
    const { kind, peer, payload } = input;
    if (payload?.line === undefined) return;
    let message = payload.line.fields;
    if (kind === 'request') {
      this.#requests.set(input.id, { peer, id: message.id as PeerRequest['id'] });
      message = { ...message, id: input.id };
    }
    this.#events.add({ event: { event: kind, message }, peer }, kind, peer);
  }

  #serve(client: number, request: EndpointRequest): void {
    const event = clientEvent(request);
    this.#clients.set(client, {
      path: request.path,
      dueNs: this.#host.context.time.nowNs() + clientTimeoutNs,
    });
    if (typeof event === 'object')
      this.#events.add({ event: Object.assign(event, { client }) }, 'client', client);
    else
      this.#reply(client, problemStatus[event], { type: event, title: event, status: problemStatus[event] });
  }

  #handle({ event, peer }: Queued): void {
    this.#recorder?.begin(event, peer);
    const { text, characters } = this.#exchange(event);
    const response = parseResponse(text);
    if (typeof response === 'string')
      throw new LimitExceeded(
        'protocol',
        `sent an invalid response to the event ${event.event}: ${response}`,
      );
    this.#recorder?.see(response);
    // The node has only put off its exception, to send its trace.
    if (response.trace?.threw !== undefined) this.#exchange({ event: 'tick' });
    this.#host.output.survived();
    this.#observer.see(event, response);
    this.#usage.addEvent(response.effects, characters);
    const { state } = response;
    if (state !== undefined) this.#host.context.emit({ kind: 'inspected', node: this.#host.id, state });
    this.#effects = event.event === 'start' ? [...response.effects, 'ready'] : response.effects;
  }

  #exchange(event: GuestEvent): { readonly text: string; readonly characters: number } {
    const { context, output } = this.#host;
    const line = formatEvent(event, context.time.nowNs() / nsPerMs);
    try {
      const beganMs = performance.now();
      const text = this.#guest.exchange(line, (printed) => output.write(printed));
      if (event.event !== 'start') this.#backlog.add(event.event, performance.now() - beganMs);
      return { text, characters: line.length + text.length };
    } catch (error) {
      if (!(error instanceof GuestEnded)) throw error;
      output.flush();
      if ('code' in error.how) throw new ProgramExit(error.how.code);
      const { sources } = this.#program;
      this.#lastLine = stuckLine(sourcesOf(sources), linesIn(error.how.stack, sources));
      throw new LimitExceeded('stuck', `did not return from a method within ${error.how.stuckMs / 1_000} s`);
    }
  }

  /** Returns false if a flush has to wait. The node may be killed between any two effects. */
  #carryOutEffects(): boolean {
    const { disk, context } = this.#host;
    for (let effect; (effect = this.#effects[0]) !== undefined;) {
      const flushes = effect !== 'ready' && (effect.effect === 'flush' || effect.effect === 'rewrite');
      if (flushes && context.time.nowNs() < disk.stalledUntilNs) return false;
      this.#effects.shift();
      if (effect === 'ready') this.#host.ready();
      else this.#carryOut(effect);
    }
    return true;
  }

  #carryOut(effect: Effect): void {
    const host = this.#host;
    this.#recorder?.carryOut(effect);
    switch (effect.effect) {
      case 'send': {
        const stack = this.#observer.stackOf(effect.stack);
        this.#lastLine = stack?.frames[0];
        host.call(effect.to, linesOf([effect.message]), stack);
        break;
      }
      case 'respond': {
        const id = Number(effect.message?.re);
        const re = this.#requests.get(id)?.id;
        if (this.#requests.delete(id)) host.respond(id, linesOf([{ ...effect.message, re }]));
        break;
      }
      case 'reply':
        this.#reply(effect.client, effect.status, effect.body);
        break;
      case 'append':
        this.#write(this.#journal.data.length, linesOf([effect.record]));
        break;
      case 'rewrite':
        this.#write(0, linesOf([]));
        this.#write(0, linesOf(effect.records));
        this.#flush(0);
        break;
      case 'flush':
        this.#flush(this.#journal.flushed.length);
        break;
    }
  }

  /** As in a starter's real journal, an error of the disk ends the node. */
  #write(offset: number, data: Buffer): void {
    const failure = this.#host.disk.write(this.#journal, offset + data.length, data, offset);
    if (failure === undefined) return;
    if (this.#host.disk.failure === undefined) throw new LimitExceeded('memory', 'has filled its disk');
    throw new ProgramExit(1);
  }

  #flush(from: number): void {
    if (this.#host.disk.failure !== undefined) throw new ProgramExit(1);
    this.#journal.flushed = this.#journal.data;
    this.#host.flushed(this.#journal.data.subarray(from));
  }

  #reply(client: number, status: number, body: unknown): void {
    const { path } = this.#clients.get(client) ?? {};
    if (path === undefined) return;
    this.#clients.delete(client);
    this.#host.reply(client, replyOf(path, status, body ?? {}));
  }
}

function linesOf(values: readonly unknown[]): Buffer {
  return Buffer.from(values.map((value) => `${JSON.stringify(value ?? null)}\n`).join(''));
}

/** Adds what a starter's HTTP server adds. */
function replyOf(path: string, status: number, body: { readonly index?: unknown }): HttpReply {
  if (status >= 400)
    return { status, headers: { 'content-type': 'application/problem+json' }, body: JSON.stringify(body) };
  const headers = { 'content-type': 'application/json' };
  if (path !== '/membership')
    return { status: path === '/snapshot' ? 202 : status, headers, body: JSON.stringify(body) };
  const etag = JSON.stringify(String(body.index));
  return { status, headers: { ...headers, etag }, body: JSON.stringify({ joint: null, ...body }) };
}

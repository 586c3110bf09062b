/** Runs a student's Go module as a node: translates between the simulator and the module's frames. */
import type { EndpointRequest, EndpointResponse } from '../../../adapters/endpoint.ts';
import { stacksMark } from '../../../formats/history/stacks.ts';
import { traitsPath, type GoProgram } from './go-program.ts';
import type { ExceededLimit, SourceLine } from '../../../formats/recording/program-run.ts';
import type { Block } from './block-lines.ts';
import { Frame } from './frames.ts';
import { GoInstance } from './go-instance.ts';
import type { Goroutines, NodeEvent, NodeProcess, SourceLocator } from '../../../sim/cluster/node-process.ts';
import { clusterToken } from '../../../sim/cluster/sim-program.ts';
import type { ProgramHost } from '../machine/program-machine.ts';
import { ProgramExit } from '../../../sim/cluster/program-exit.ts';
import { LimitExceeded, outOfMemory, workOf } from '../../../sim/cluster/limits.ts';
import { nameOf } from '../../../explain/marks/source-lines.ts';
import { GoObserver, type StallRules } from './go-observer.ts';
import { GoRecorder } from './go-recorder.ts';
import { readStacks } from './go-stacks.ts';
import { Hang, HangWatch } from './hang-watch.ts';

/**
 * The garbage is estimated from the steps and the bytes that the node sends and saves. The real amount is not
 * used, because it depends on what the node prints.
 */
const garbage = { perStep: 3_000, perByte: 8, collectedAt: 12 * 2 ** 20 };
/** Go exits with this code after a panic. */
const crashCode = 2;

type InputFrame = readonly [kind: number, id?: number, data?: Uint8Array | undefined];

export class GoIncarnation implements NodeProcess<NodeEvent>, SourceLocator, Goroutines {
  readonly source: SourceLocator = this;
  readonly goroutines: Goroutines = this;
  readonly #program: GoProgram;
  readonly #host: ProgramHost;
  readonly #instance: GoInstance;
  readonly #observer: GoObserver;
  readonly #recorder: GoRecorder | undefined;
  readonly #hangs = new HangWatch();
  #hang: { readonly message: string; readonly at: SourceLine | undefined } | undefined;
  #garbage = 0;
  #isReady = false;

  constructor(program: GoProgram, host: ProgramHost, stalls: StallRules) {
    const { id, seed, disk, output, context } = host;
    const { voters, electionMs, snapshotEntries, recordsStacks, usage } = context;
    if (!disk.files.has(traitsPath)) disk.create(traitsPath, Buffer.from(program.traits));
    this.#program = program;
    this.#host = host;
    this.#observer = new GoObserver(program, host, stalls);
    this.#recorder = host.recorder && new GoRecorder(host.recorder, program);
    this.#instance = new GoInstance(program, {
      seed,
      disk,
      usage,
      isRecorded: host.recorder !== undefined,
      hasDistinctTimes: program.service !== undefined,
      env: {
        ...program.env,
        RAFT_ID: id,
        RAFT_VOTERS: voters.join(),
        RAFT_CLUSTER_TOKEN: clusterToken,
        RAFT_ELECTION_MS: electionMs.join('-'),
        RAFT_SNAPSHOT_ENTRIES: snapshotEntries,
        RAFT_LAB_STACKS: Number(recordsStacks),
        RAFT_LAB_PACKAGE: program.packagePath,
      },
      print: (text) => {
        usage.addWork(text.length);
        output.write(text.toString());
      },
      stall: (site) => this.#observer.stall(site, !this.#isReady),
      worked: (work) => this.#hangs.addWork(work, this.#observer.locks(this.#instance), context.time.nowNs()),
      flushed: (data) => {
        this.#garbage += garbage.perByte * data.length;
        host.recorder?.output({ kind: 'disk', operation: 'flush' });
        host.flushed(data);
      },
      receive: (kind, frameId, data) => this.#takeFrame(kind, frameId, data),
    });
  }

  receive(input: NodeEvent): void {
    this.#host.run(() => this.#step(input, frameOf(input)));
  }

  endStalls(): void {
    this.#step({ kind: 'timer' }, [Frame.resume]);
  }

  #step(input: NodeEvent, [kind, id, data]: InputFrame): void {
    this.#recorder?.begin(input);
    this.#run(() => {
      let blocks: Block[];
      try {
        this.#instance.step(this.#host.context.time.nowNs(), kind, id, data);
      } finally {
        blocks = this.#observer.takeBlocks(this.#instance);
        this.#recorder?.ran(blocks);
      }
      this.#observer.endStep(blocks, input.kind === 'request' ? data : undefined);
      this.#host.output.survived();
      this.#garbage += garbage.perStep + garbage.perByte * (data?.length ?? 0);
      if (this.#garbage <= garbage.collectedAt) return;
      this.#garbage = 0;
      this.#instance.call('collect');
    });
    this.#host.wakeAt(this.#instance.wakeNs);
  }

  dumpStacks(): void {
    this.#host.output.note(`${stacksMark}\n${this.#stacks()}`);
  }

  waitingLine(): SourceLine | undefined {
    return readStacks(this.#stacks(), this.#program).find(
      ({ createdAt, frames }) => createdAt === undefined && frames.length > 0,
    )?.frames[0];
  }

  findDeadlocks(sinceNs: number): void {
    this.#run(() => this.#observer.findDeadlocks(this.#instance, sinceNs));
  }

  locateLimit(kind: ExceededLimit['kind']): {
    readonly at: SourceLine | undefined;
    readonly clause?: string;
  } {
    const busiest = kind === 'run-work' ? this.#observer.busiestLine(this.#instance) : undefined;
    const at = busiest ?? this.#observer.lastLine(this.#instance);
    return at === undefined ? { at } : { at, clause: `it was busy at ${nameOf(at)}` };
  }

  recordCrash(): void {
    if (this.#hang !== undefined) this.#observer.hung(this.#hang.message, this.#hang.at);
    else this.#observer.crashed(this.#host.output.fatal, this.#host.output.tail);
    const crash = this.#host.context.observed.crashes.at(-1);
    if (crash !== undefined) this.#recorder?.crashed(crash);
  }

  end(): void {
    this.#observer.countBlocks(this.#instance);
    this.#instance.memory.release();
  }

  #takeFrame(kind: number, id: number, data: Buffer): void {
    const host = this.#host;
    this.#recorder?.receive(kind, id, data);
    if (kind === Frame.peerRequest || kind === Frame.peerNotice) {
      this.#garbage += garbage.perByte * data.length;
      host.context.usage.addWork(workOf.request);
      const [to, stack] = [host.context.voters.toSorted()[id], this.#observer.sent(data)];
      if (kind === Frame.peerRequest) this.#recorder?.sent(to ?? '', data, stack?.frames[0]);
      host.call(to, data, stack);
    } else if (kind === Frame.peerResponse) {
      this.#garbage += garbage.perByte * data.length;
      this.#observer.responded(data);
      host.respond(id, data);
    } else if (kind === Frame.clientResponse) {
      const reply = replyOf(data);
      this.#recorder?.replied(id, reply.status, reply.body);
      host.reply(id, reply);
    } else if (kind === Frame.ready && !this.#isReady) {
      this.#isReady = true;
      host.ready();
    } else this.#observer.receive(kind, id, data);
  }

  #stacks(): string {
    return this.#run(() => this.#observer.dump(this.#instance).text);
  }

  #exitFor(hang: string): ProgramExit {
    const at = this.#observer.lastLine(this.#instance);
    this.#hang = { message: hang, at };
    this.#host.output.write(`fatal error: ${hang}${at === undefined ? '' : `, at ${nameOf(at)}`}\n`);
    return new ProgramExit(crashCode);
  }

  /** Turns the engine's errors into an exit or a limit. */
  #run<T>(work: () => T): T {
    const { output } = this.#host;
    try {
      return work();
    } catch (error) {
      if (error instanceof LimitExceeded) throw error;
      if (error instanceof Hang) throw this.#exitFor(error.message);
      const isOverflow = isNamed(error, 'RangeError') && error.message.includes('call stack');
      if (isOverflow && this.#observer.locks(this.#instance).isHeld)
        throw this.#exitFor('endless recursion: the stack overflowed while a lock was held');
      if (isOverflow)
        throw new LimitExceeded(
          'memory',
          'nested more calls than the simulator has room for, as in an endless recursion',
        );
      if (/^fatal error: .*out of memory/.test(output.fatal ?? '')) throw outOfMemory();
      // A RangeError means that the node passed an address outside its memory.
      if (!(isNamed(error, 'RuntimeError') || isNamed(error, 'RangeError'))) throw error;
      // Go ends with a trap after it has reported a panic.
      if (output.fatal === undefined) output.write(`fatal error: ${error.message}\n`);
      throw new ProgramExit(crashCode);
    }
  }
}

function frameOf(input: NodeEvent): InputFrame {
  switch (input.kind) {
    case 'start':
    case 'timer':
      return [Frame.none];
    case 'request':
      return [Frame.peerRequest, input.id, input.payload.line?.bytes];
    case 'response':
      return [Frame.peerResponse, Number(input.request.line?.fields.id), input.payload?.line?.bytes];
    case 'client':
      return [Frame.clientRequest, input.id, requestText(input.request)];
  }
}

function requestText({ method, path, headers = {}, body = '' }: EndpointRequest): Buffer {
  return Buffer.from([method, path, ...Object.entries(headers).flat(), '', body].join('\n'));
}

function replyOf(response: Buffer): EndpointResponse {
  const [status, type = '', body = ''] = response.toString().split('\n');
  return { status: Number(status), headers: { 'content-type': type }, body };
}

/** Checks the name, because `instanceof` fails for the engine's errors in Jest's VM context. */
function isNamed(error: unknown, name: string): error is Error {
  return (error as Error | undefined)?.name === name;
}

/** Relates what one incarnation does to the lines of the student's source, and decides its stalls. */
import type { NodeId } from '../../../formats/history/history.ts';
import { rpcRequestSchema, rpcResponseSchema } from '../../../formats/history/rpc.ts';
import { parseJson } from '../../../support/parse-json.ts';
import { nsPerMs } from '../../../sim/world/virtual-time.ts';
import type { Place } from '../../../sim/clocked/clocked-cluster.ts';
import type { ClusterContext } from '../../../sim/cluster/sim-program.ts';
import type { GoProgram } from './go-program.ts';
import type {
  SourceStack,
  NodeStep,
  SourceLine,
  StateChange,
} from '../../../formats/recording/program-run.ts';
import type { Block } from './block-lines.ts';
import { Frame } from './frames.ts';
import type { GoInstance } from './go-instance.ts';
import { readStacks } from './go-stacks.ts';
import type { ProgramHost } from '../machine/program-machine.ts';
import type { LockCounts } from './hang-watch.ts';
import { busiestBlock } from '../../../explain/marks/source-lines.ts';
import { StallSchedule } from './stall-schedule.ts';

/** Stalls are shortened to this while a node starts, so that they cannot make it miss its time limit. */
const startingStallNsMax = 20 * nsPerMs;
const counterBytes = 4;
/** The positions of the fields of `schedule.Counters`. */
const counter = { lastSite: 0, locks: 1, unlocks: 2, firstBlock: 3 };

function requestIn(line: Uint8Array): NodeStep['request'] {
  const call = rpcRequestSchema.safeParse(parseJson(Buffer.from(line).toString())).data;
  return call && { ...call, from: String(call.from) };
}

export interface StallRules {
  /** Whether the seed's stall with this ID may happen. */
  readonly allows: (id: string) => boolean;
  /** Whether the goroutine that has reached this place stops until a scenario resumes it. */
  readonly holds: (place: Place) => boolean;
}

export class GoObserver {
  readonly #context: ClusterContext;
  readonly #program: GoProgram;
  readonly #node: NodeId;
  readonly #incarnation: number;
  readonly #schedule: StallSchedule;
  readonly #rules: StallRules;
  /** The address of `schedule.Counters`. */
  #counters: number | undefined;
  #lastStack: { readonly id: number; readonly text: string } | undefined;
  #heldLocks: { readonly site: number; readonly sinceNs: number; readonly goroutine: number }[] = [];
  readonly #values = new Map<string, string>();
  /** `schedule.Counters.Blocks` at the end of the previous step. */
  #blockCounts = new Uint32Array();
  /** What the current step has done so far. */
  readonly #changes: StateChange[] = [];
  readonly #sent: NodeStep['sent'][number][] = [];
  #response: NodeStep['response'];

  constructor(program: GoProgram, { context, id, incarnation, seed }: ProgramHost, rules: StallRules) {
    this.#rules = rules;
    this.#context = context;
    this.#program = program;
    this.#node = id;
    this.#incarnation = incarnation;
    this.#schedule = new StallSchedule(seed);
  }

  /** Returns the nanoseconds for which the goroutine that has reached a site must wait, or -1 if it is held. */
  stall(site: number, isStarting: boolean): number {
    const { faults, observed } = this.#context;
    const place = this.#program.sites[site - 1];
    if (place !== undefined && this.#rules.holds(place)) return -1;
    if (!faults.areOn || place === undefined || place.kind === 'loop') return 0;
    const durationNs = Math.min(
      this.#schedule.draw(site, place.kind),
      isStarting ? startingStallNsMax : Infinity,
    );
    if (durationNs === 0) return 0;
    const id = `${this.#node}.${this.#incarnation}.${site}.${this.#schedule.passesOf(site)}`;
    if (!this.#rules.allows(id)) return 0;
    const { kind, ...at } = place;
    observed.stalls.push({ ...this.#now(), id, durationNs, at, kind });
    return durationNs;
  }

  receive(kind: number, id: number, data: Buffer): void {
    const { stalls, applied, states } = this.#context.observed;
    const text = data.toString();
    if (kind === Frame.counters) this.#counters = id;
    else if (kind === Frame.stack) this.#lastStack = { id, text };
    else if (kind === Frame.stallStack) {
      const stall = stalls.pop();
      if (stall !== undefined) stalls.push({ ...stall, stack: this.#stacksIn(text)[0] });
    } else if (kind === Frame.delivery) {
      const delivered = text.startsWith('snapshot') ? 'snapshot' : 'entry';
      applied.push({ ...this.#now(), kind: delivered, index: id, stack: this.#stacksIn(text)[0] });
    } else if (kind === Frame.state) {
      const [hash = '', key = ''] = text.split(' ');
      states.push({ ...this.#now(), index: id, hash, key });
    } else if (kind === Frame.change) {
      const [, variable = '', to = ''] = /^(\w+) (.*)/.exec(text) ?? [];
      this.#changes.push({ variable, from: this.#values.get(variable), to, stack: this.#stacksIn(text)[0] });
      this.#values.set(variable, to);
    } else if (kind === Frame.heldLock) {
      const [sinceNs = 0, goroutine = 0] = text.split(' ').map(Number);
      this.#heldLocks.push({ site: id, sinceNs, goroutine });
    }
  }

  /** Notes a request of the node, and returns its stack if stacks are recorded. */
  sent(line: Buffer): SourceStack | undefined {
    const text = this.#lastStack?.text;
    this.#lastStack = undefined;
    if (text === undefined) return undefined;
    const [call, stack] = [requestIn(line), this.#stacksIn(text)[0]];
    if (call !== undefined) this.#sent.push({ call, stack });
    return stack;
  }

  responded(line: Buffer): void {
    if (this.#context.recordsStacks)
      this.#response = rpcResponseSchema.safeParse(parseJson(line.toString())).data;
  }

  /** Returns the blocks that have begun since the last call, if stacks are recorded. */
  takeBlocks({ memory }: GoInstance): Block[] {
    const { blocks } = this.#program;
    if (!this.#context.recordsStacks || this.#counters === undefined) return [];
    const [before, counts] = [this.#blockCounts, new Uint32Array(blocks.length)];
    memory
      .slice(this.#counters + counterBytes * counter.firstBlock, counts.byteLength)
      .copy(new Uint8Array(counts.buffer));
    this.#blockCounts = counts;
    return blocks.filter((_, at) => counts[at] !== (before[at] ?? 0));
  }

  /** @param requestLine the peer's request with which the step began */
  endStep(blocks: readonly Block[], requestLine: Uint8Array | undefined): void {
    const { recordsStacks, observed } = this.#context;
    if (!recordsStacks) return;
    const [changes, sent, response] = [this.#changes.splice(0), this.#sent.splice(0), this.#response];
    this.#response = undefined;
    if (changes.length + sent.length === 0 && (requestLine ?? response) === undefined) return;
    const request = requestLine && requestIn(requestLine);
    const event = observed.events.findLastIndex(({ node }) => node === this.#node);
    observed.steps.push({ ...this.#now(), event, request, response, changes, sent, blocks });
  }

  /** Adds the incarnation's counters to those of the run. */
  countBlocks(instance: GoInstance): void {
    const { blockCounts } = this.#context.observed;
    for (const [block, count] of blockCounts.entries())
      blockCounts[block] = count + this.#counter(instance, counter.firstBlock + block);
  }

  lastLine(instance: GoInstance): SourceLine | undefined {
    return this.#lineOf(this.#counter(instance, counter.lastSite));
  }

  busiestLine(instance: GoInstance): SourceLine | undefined {
    const { blocks } = this.#program;
    return busiestBlock(
      blocks,
      blocks.map((_, block) => this.#counter(instance, counter.firstBlock + block)),
    );
  }

  locks(instance: GoInstance): LockCounts {
    const unlocks = this.#counter(instance, counter.unlocks);
    return { isHeld: this.#counter(instance, counter.locks) > unlocks, unlocks };
  }

  hung(message: string, at: SourceLine | undefined): void {
    const stack = at && { goroutine: 0, state: 'running', frames: [at] };
    this.#context.observed.crashes.push({ ...this.#now(), message, stack, isHang: true });
  }

  /** @param fatal Go's report, if there is one */
  crashed(fatal: string | undefined, tail: string): void {
    const message = (fatal === undefined ? tail.trimEnd().split('\n').at(-1) : fatal.split('\n')[0]) ?? '';
    this.#context.observed.crashes.push({ ...this.#now(), message, stack: this.#stacksIn(fatal ?? '')[0] });
  }

  dump(instance: GoInstance): { readonly text: string; readonly isComplete: boolean } {
    instance.call('reportStacks');
    return { text: this.#lastStack?.text ?? '', isComplete: this.#lastStack?.id === 1 };
  }

  findDeadlocks(instance: GoInstance, heldSinceNs: number): void {
    this.#heldLocks = [];
    instance.call('reportLocks');
    const locks = this.#heldLocks.filter(({ sinceNs }) => sinceNs <= heldSinceNs);
    const keepsStacks = this.#context.recordsStacks && this.#program.service !== undefined;
    if (locks.length === 0 && !keepsStacks) return;
    const { text, isComplete } = this.dump(instance);
    const stacks = this.#stacksIn(text);
    if (keepsStacks)
      for (const stack of stacks) this.#context.observed.waiting.push({ ...stack, node: this.#node });
    const waiting = stacks.filter(({ state, frames }) => state.includes('Mutex') && frames.length > 0);
    // Goroutines pile up behind a lock, so only the first one with each stack is kept.
    const waiters = [...Map.groupBy(waiting, ({ frames }) => JSON.stringify(frames)).values()].flatMap(
      (same) => same.slice(0, 1),
    );
    for (const { site, sinceNs, goroutine } of locks) {
      const holder =
        stacks.find((stack) => stack.goroutine === goroutine) ??
        (goroutine > 0 && isComplete ? 'exited' : undefined);
      this.#context.observed.deadlocks.push({
        node: this.#node,
        atNs: sinceNs,
        lockedAt: this.#lineOf(site),
        holder,
        waiters,
      });
    }
  }

  #counter({ memory }: GoInstance, index: number): number {
    if (this.#counters === undefined) return 0;
    const at = this.#counters + counterBytes * index;
    return at < 0 || at + counterBytes > memory.bytes.length ? 0 : memory.bytes.readUInt32LE(at);
  }

  #lineOf(site: number): SourceLine | undefined {
    const place = this.#program.sites[site - 1];
    return place && { file: place.file, line: place.line };
  }

  #stacksIn(text: string): SourceStack[] {
    return readStacks(text, this.#program);
  }

  #now(): { readonly node: NodeId; readonly atNs: number } {
    return { node: this.#node, atNs: this.#context.time.nowNs() };
  }
}

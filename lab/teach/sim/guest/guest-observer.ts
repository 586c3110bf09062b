/** Relates what one incarnation of a guest does to the lines of its source, if the run records stacks. */
import { rpcRequestSchema, rpcResponseSchema } from '../../../formats/history/rpc.ts';
import type { GuestProgram } from './guest.ts';
import type { Effect, GuestEvent, GuestResponse } from './protocol.ts';
import { linesIn } from './stack-lines.ts';
import type { SourceStack, NodeStep, StateChange } from '../../../formats/recording/program-run.ts';
import { findAssignment } from './find-assignment.ts';
import type { ProgramHost } from '../machine/program-machine.ts';
import { nameOf, sourcesOf, type Sources } from '../../../explain/marks/source-lines.ts';

const routineEvents = new Set(['tick', 'status', 'membership', 'timeout']);
const eventsWithoutProgress = new Set(['start', 'status', 'membership']);
const clientRequests = new Set(['read', 'write', 'change']);

export class GuestObserver {
  readonly #program: GuestProgram;
  readonly #host: ProgramHost;
  readonly #values = new Map<string, string>();
  /** The event with which each client's request came. */
  readonly #asked = new Map<unknown, string>();
  readonly #seenStacks = new Set<string>();
  readonly #reached = new Set<string>();
  #sources: Sources | undefined;
  /** Once a guest has named the statement of a write, its recording gives the line, and nothing reads the steps. */
  #hasOrderedLines = false;

  constructor(program: GuestProgram, host: ProgramHost) {
    this.#program = program;
    this.#host = host;
  }

  stackOf(text: string | undefined): SourceStack | undefined {
    if (text === undefined) return undefined;
    return { goroutine: 0, state: 'running', frames: linesIn(text, this.#program.sources) };
  }

  see(event: GuestEvent, { effects, trace }: GuestResponse): void {
    const { id: node, context } = this.#host;
    if (!context.recordsStacks) return;
    this.#hasOrderedLines ||= trace?.statements?.[trace.writes?.[0]?.position ?? -1] !== undefined;
    if (this.#hasOrderedLines) return;
    const asked = clientRequests.has(event.event) ? { kind: event.event, client: event.client } : undefined;
    if (asked !== undefined) this.#asked.set(asked.client, asked.kind);
    if (!eventsWithoutProgress.has(event.event))
      this.#noteReached([...(trace?.lines ?? []), ...effects.flatMap(({ stack }) => stack ?? [])]);
    const changes = (trace?.changes ?? []).map(({ variable, value: to, stack, since }): StateChange => {
      const from = this.#values.get(variable);
      this.#values.set(variable, to);
      if (since === undefined || from === undefined)
        return { variable, from, to, stack: this.stackOf(stack) };
      const { sources } = this.#program;
      const change = {
        variable,
        value: to,
        since: linesIn(since, sources),
        until: linesIn(stack ?? '', sources),
      };
      const frames = findAssignment((this.#sources ??= sourcesOf(sources)), event, change);
      return { variable, from, to, stack: { goroutine: 0, state: 'running', frames } };
    });
    const isNews = effects.some((effect) => effect.effect !== 'reply' || this.#asked.has(effect.client));
    if (routineEvents.has(event.event) && !isNews && changes.length === 0) return;
    const call = event.event === 'request' ? rpcRequestSchema.safeParse(event.message).data : undefined;
    const lines = (trace?.lines ?? []).flatMap((stack) => linesIn(stack, this.#program.sources).slice(0, 1));
    context.observed.steps.push({
      node,
      atNs: context.time.nowNs(),
      request: call && { ...call, from: String(call.from) },
      response: rpcResponseSchema.safeParse(effects.find((effect) => effect.effect === 'respond')?.message)
        .data,
      asked,
      received: event.event === 'response' ? rpcResponseSchema.safeParse(event.message).data : undefined,
      changes,
      sent: effects.flatMap((effect) => this.#sent(effect)),
      replies: effects.flatMap((effect) => this.#replies(effect)),
      writes: effects
        .filter(({ effect }) => effect === 'append' || effect === 'rewrite')
        .map(({ stack }) => this.stackOf(stack)),
      blocks: lines.map((line) => ({ ...line, endLine: line.line })),
    });
  }

  #noteReached(stacks: readonly string[]): void {
    const { id: node, context } = this.#host;
    for (const stack of stacks) {
      if (this.#seenStacks.has(stack)) continue;
      this.#seenStacks.add(stack);
      for (const at of linesIn(stack, this.#program.sources).toReversed()) {
        if (this.#reached.has(nameOf(at))) continue;
        this.#reached.add(nameOf(at));
        context.observed.reached.push({ node, atNs: context.time.nowNs(), at });
      }
    }
  }

  #sent(effect: Effect): NodeStep['sent'] {
    const call = effect.effect === 'send' ? rpcRequestSchema.safeParse(effect.message).data : undefined;
    return call === undefined ? [] : [{ call, stack: this.stackOf(effect.stack) }];
  }

  #replies(effect: Effect): NonNullable<NodeStep['replies']> {
    if (effect.effect !== 'reply') return [];
    const to = this.#asked.get(effect.client);
    this.#asked.delete(effect.client);
    return to === undefined
      ? []
      : [{ to, client: effect.client, status: effect.status, stack: this.stackOf(effect.stack) }];
  }
}

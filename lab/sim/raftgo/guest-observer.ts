/** Relates what one incarnation of a guest does to the lines of its source, if the run records stacks. */
import { rpcRequestSchema, rpcResponseSchema } from '../../formats/history/rpc.ts';
import type { GuestProgram } from '../guest/guest.ts';
import type { Effect, GuestEvent, GuestResponse } from '../guest/protocol.ts';
import { linesIn } from '../guest/stack-lines.ts';
import type { GoStack, NodeStep, StateChange } from './course-run.ts';
import { findAssignment } from './find-assignment.ts';
import type { IncarnationHost } from './incarnation.ts';
import { sourcesOf, type Sources } from './source-lines.ts';

const routineEvents = new Set(['tick', 'status', 'membership', 'timeout']);

export class GuestObserver {
  readonly #program: GuestProgram;
  readonly #host: IncarnationHost;
  readonly #values = new Map<string, string>();
  /** The event with which each client's request came. */
  readonly #asked = new Map<unknown, string>();
  #sources: Sources | undefined;

  constructor(program: GuestProgram, host: IncarnationHost) {
    this.#program = program;
    this.#host = host;
  }

  stackOf(text: string | undefined): GoStack | undefined {
    if (text === undefined) return undefined;
    return { goroutine: 0, state: 'running', frames: linesIn(text, this.#program.sources) };
  }

  see(event: GuestEvent, { effects, trace }: GuestResponse): void {
    const { id: node, context } = this.#host;
    if (context.recordsStacks !== true) return;
    if (event.event === 'read' || event.event === 'write' || event.event === 'change')
      this.#asked.set(event.client, event.event);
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
      changes,
      sent: effects.flatMap((effect) => this.#sent(effect)),
      replies: effects.flatMap((effect) => this.#replies(effect)),
      writes: effects
        .filter(({ effect }) => effect === 'append' || effect === 'rewrite')
        .map(({ stack }) => this.stackOf(stack)),
      blocks: lines.map((line) => ({ ...line, endLine: line.line })),
    });
  }

  #sent(effect: Effect): NodeStep['sent'] {
    const call = effect.effect === 'send' ? rpcRequestSchema.safeParse(effect.message).data : undefined;
    return call === undefined ? [] : [{ call, stack: this.stackOf(effect.stack) }];
  }

  #replies(effect: Effect): NonNullable<NodeStep['replies']> {
    if (effect.effect !== 'reply') return [];
    const to = this.#asked.get(effect.client);
    this.#asked.delete(effect.client);
    return to === undefined ? [] : [{ to, status: effect.status, stack: this.stackOf(effect.stack) }];
  }
}

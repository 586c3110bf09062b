/** The messages of a run as calls with their answers. */
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Answer, AppendEntries, Call } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';

export interface HeardCall {
  readonly atNs: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly call: Call;
  /** Whether it arrived. */
  readonly isHeard: boolean;
  /** The first answer that arrived. */
  readonly reply: { readonly atNs: number; readonly answer: Answer } | undefined;
}

export type Append = HeardCall & { readonly call: AppendEntries };

/** In the order in which the calls were sent, up to the first message that the lab could not read. */
export function exchangesOf(messages: readonly MessageLine[]): readonly HeardCall[] {
  const calls = new Map<number, { -readonly [Field in keyof HeardCall]: HeardCall[Field] }>();
  for (const passed of messages) {
    if ('unheard' in passed) break;
    if ('call' in passed) {
      const { id, time: atNs, from, to, call, lost } = passed;
      calls.set(id, { atNs, from, to, call, isHeard: lost !== true, reply: undefined });
    } else if ('answer' in passed && passed.lost !== true) {
      const request = calls.get(passed.re);
      if (request !== undefined) request.reply ??= { atNs: passed.time, answer: passed.answer };
    }
  }
  return [...calls.values()];
}

export const isAppending = (exchange: HeardCall): exchange is Append =>
  exchange.call.type === 'AppendEntries';

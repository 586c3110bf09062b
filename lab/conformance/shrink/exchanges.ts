/** Pairs the captured requests of a run with their responses. */
import type { NodeId } from '../../formats/history/history.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Answer, Call } from '../../formats/history/rpc.ts';

export interface Exchange {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly request: Call;
  readonly timeNs: number;
  readonly isLost?: boolean;
  readonly responses: { readonly response: Answer; readonly timeNs: number; readonly isLost?: boolean }[];
}

/** Returns the exchanges in the order of their requests, up to the first gap in the capture. */
export function exchangesOf(messages: readonly MessageLine[]): readonly Exchange[] {
  const byId = new Map<number, Exchange>();
  for (const line of messages) {
    if ('unheard' in line) break;
    if ('call' in line) {
      const { id, time: timeNs, from, to, call: request, lost } = line;
      byId.set(id, { from, to, request, timeNs, isLost: lost === true, responses: [] });
    } else if ('answer' in line)
      byId
        .get(line.re)
        ?.responses.push({ response: line.answer, timeNs: line.time, isLost: line.lost === true });
  }
  return [...byId.values()];
}

/** Connects the two ends of each recorded message. */
import type { Fields, Input, Output, RecordedEvent } from '../../../../formats/recording/recording.ts';

type Message = Extract<Input, { readonly peer: string }>;

interface Sending {
  readonly event: number;
  readonly output: Output & Message;
}

export interface MessageLinks {
  /** By the event that received a message. A fake peer has no events. */
  readonly senders: ReadonlyMap<number, Sending>;
  /** By the event that received a response: the node's own request. */
  readonly requests: ReadonlyMap<number, Sending>;
  readonly receivers: ReadonlyMap<Output, number>;
}

export function linkMessages(events: readonly RecordedEvent[]): MessageLinks {
  const [senders, requests] = [new Map<number, Sending>(), new Map<number, Sending>()];
  const receivers = new Map<Output, number>();
  const sent = new Map<string, Sending[]>();
  for (const [event, { node, input, outputs }] of events.entries()) {
    if ('peer' in input) {
      // A node that restarts may use an id again.
      const sender = sent
        .get(keyOf(input.kind, input.peer, node, input.message))
        ?.findLast(({ output }) => output.message.term === input.message.term);
      if (sender !== undefined) senders.set(event, sender);
      if (sender !== undefined && !receivers.has(sender.output)) receivers.set(sender.output, event);
      const request = sent.get(keyOf('request', node, input.peer, input.message))?.at(-1);
      if (input.kind === 'response' && request !== undefined) requests.set(event, request);
    }
    for (const output of outputs) {
      if (!('peer' in output) || (output.message.re ?? output.message.id) === undefined) continue;
      const key = keyOf(output.kind, node, output.peer, output.message);
      sent.set(key, [...(sent.get(key) ?? []), { event, output }]);
    }
  }
  return { senders, requests, receivers };
}

function keyOf(kind: Message['kind'], from: string, to: string, { id, re }: Fields): string {
  return JSON.stringify([kind, from, to, re ?? id]);
}

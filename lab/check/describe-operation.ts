/** One operation in words. */
import type { ClientEvent } from '../formats/history/history.ts';
import type { Operation } from '../formats/history/operations.ts';
import type { TimeText } from './operation-times.ts';

/** The node whose answer counts, or the last one asked. */
export function nodeOf({ invoke, completion }: Operation): string {
  return completion?.node ?? invoke.node;
}

/** Its result, in a word or two. */
export function answerOf({ completion }: Operation): string {
  return completion?.error ?? completion?.type ?? 'no answer';
}

/** The history line of its completion, or of its invocation if it has none. */
export function lastLineOf({ invoke, completion }: Operation): number {
  return completion?.index ?? invoke.index;
}

/** Every node to which it was sent, and when. */
export function nodesAsked({ invoke, completion }: Operation): Pick<ClientEvent, 'node' | 'time'>[] {
  return [invoke, ...(completion?.attempts ?? [])];
}

/** `sent 3 times: n2 timeout, n1 503 not-leader, n1 ok`; `undefined` of an operation that was sent once. */
export function attemptsOf({ completion }: Operation): string | undefined {
  const attempts = completion?.attempts ?? [];
  if (attempts.length < 2) return undefined;
  return `sent ${attempts.length} times: ${attempts.map(({ node, result }) => `${node} ${result}`).join(', ')}`;
}

/** `process 3 at n2, 1.204 s to 1.210 s: write "c3-7", ok`, and how often it was sent, if more than once. */
export function describeOperation(operation: Operation, timeText: TimeText): string {
  const { process, startNs, endNs, completion, outcome } = operation;
  const until = endNs === Infinity ? 'the end of the run' : timeText(endNs);
  const notes = [completion?.error, attemptsOf(operation)].filter((note) => note !== undefined);
  const ended = [outcome, ...notes.map((note) => `(${note})`)].join(' ');
  return `process ${process} at ${nodeOf(operation)}, ${timeText(startNs)} to ${until}: ${callOf(operation)}, ${ended}`;
}

/** The request with its answer, if there is one: `read x0 → "c3-7"`. */
export function callOf({ invoke, completion }: Operation): string {
  const answer = completion?.type === 'ok' ? completion : undefined;
  switch (invoke.f) {
    case 'read':
      return `read ${invoke.key}${answer?.f === 'read' ? ` → ${shown(answer.value)}` : ''}`;
    case 'write':
      return `write ${invoke.key} := ${shown(invoke.value)}`;
    case 'cas': {
      if (invoke.type === 'ok') return `cas ${invoke.key}`;
      const request = `cas ${invoke.key} ${shown(invoke.value.from)} → ${shown(invoke.value.to)}`;
      if (answer?.type !== 'ok' || answer.f !== 'cas') return request;
      if (answer.value.swapped) return `${request}: swapped`;
      return `${request}: not swapped${answer.value.value === undefined ? '' : `, saw ${shown(answer.value.value)}`}`;
    }
  }
}

/** How much of a value is shown: it may be 64 KiB. */
const valueCharactersMax = 60;

function shown(value: string | null): string {
  if (value === null) return 'null';
  return JSON.stringify(value.length > valueCharactersMax ? `${value.slice(0, valueCharactersMax)}…` : value);
}

/** Describes a client operation for evidence and reports. */
import type { ClientEvent } from '../formats/history/history.ts';
import { valueToWrite, type Operation } from '../formats/history/operations.ts';
import type { TimeText } from './operation-times.ts';

/**
 * Returns the node that sent the final response or, without a response, the last node that got the request.
 */
export function nodeOf({ invoke, completion }: Operation): string {
  return completion?.node ?? invoke.node;
}

/**
 * Returns the result of the operation in a word or two, or the error text of a store with an adapter. Placeholders
 * replace the key and the value in that text, so that equal errors can be counted.
 */
export function describeResult(operation: Operation): string {
  const { completion, key } = operation;
  const [, own] = /^(?:maybe|\d{3} [\w-]+): (.+)/.exec(completion?.error ?? '') ?? [];
  if (own === undefined) return completion?.error ?? completion?.type ?? 'no response';
  const value = valueToWrite(operation);
  return own.replaceAll(/[\w-]+/g, (word) => (word === key ? '{key}' : word === value ? '{value}' : word));
}

/** Returns the history index of the operation's completion, or of its invocation if it never completed. */
export function lastLineOf({ invoke, completion }: Operation): number {
  return completion?.index ?? invoke.index;
}

/** Returns every node to which the operation was sent, and when it was sent there. */
export function requestTargets({ invoke, completion }: Operation): Pick<ClientEvent, 'node' | 'time'>[] {
  return [invoke, ...(completion?.attempts ?? [])];
}

/**
 * Describes the attempts of a retried operation, for example `sent 3 times: n2 timeout, n1 503 not-leader, n1
 * ok`. Returns undefined for an operation that was sent once.
 */
export function attemptsOf({ completion }: Operation): string | undefined {
  const attempts = completion?.attempts ?? [];
  if (attempts.length < 2) return undefined;
  return `sent ${attempts.length} times: ${attempts.map(({ node, result }) => `${node} ${result}`).join(', ')}`;
}

/**
 * Describes an operation in one line, for example `client 3 at n2, 1.204 s to 1.210 s: write "c3-7", ok`. If
 * the operation was retried, its attempts are listed too.
 */
export function describeOperation(operation: Operation, timeText: TimeText): string {
  const { process, startNs, endNs, completion, outcome } = operation;
  const until = endNs === Infinity ? 'the end of the run' : timeText(endNs);
  const notes = [completion?.error, attemptsOf(operation)].filter((note) => note !== undefined);
  const ended = [outcome, ...notes.map((note) => `(${note})`)].join(' ');
  return `client ${process} at ${nodeOf(operation)}, ${timeText(startNs)} to ${until}: ${callOf(operation)}, ${ended}`;
}

/** Formats the request and its response, if there is one, for example `read x0 → "c3-7"`. */
export function callOf({ invoke, completion }: Operation): string {
  const response = completion?.type === 'ok' ? completion : undefined;
  switch (invoke.f) {
    case 'read':
      return `read ${invoke.key}${response?.f === 'read' ? ` → ${shown(response.value)}` : ''}`;
    case 'write':
      return `write ${invoke.key} := ${shown(invoke.value)}`;
    case 'append':
      return `append ${invoke.key} += ${shown(invoke.value)}`;
    case 'cas': {
      if (invoke.type === 'ok') return `cas ${invoke.key}`;
      const request = `cas ${invoke.key} ${shown(invoke.value.from)} → ${shown(invoke.value.to)}`;
      if (response?.type !== 'ok' || response.f !== 'cas') return request;
      if (response.value.swapped) return `${request}: swapped`;
      return `${request}: not swapped${response.value.value === undefined ? '' : `, saw ${shown(response.value.value)}`}`;
    }
  }
}

/** Limits how much of a value is shown, because a value may be 64 KiB long. */
const valueCharactersMax = 60;

function shown(value: string | null): string {
  if (value === null) return 'null';
  return JSON.stringify(value.length > valueCharactersMax ? `${value.slice(0, valueCharactersMax)}…` : value);
}

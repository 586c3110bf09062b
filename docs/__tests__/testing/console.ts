/**
 * Helpers for the code blocks in the docs that are marked `console run`. Such a block has lines that start
 * with `$ curl`, each followed by its expected output.
 */
import { STATUS_CODES } from 'node:http';
import type { EndpointResponse, EndpointRequest } from '../../../lab/adapters/endpoint.ts';

/** One command in a console code block, and the output that is shown below it. */
export interface Step {
  readonly command: string;
  readonly output: string;
}

export function stepsIn(fence: string): Step[] {
  const steps = fence.split(/^\$ /m).slice(1);
  return steps.map((step) => {
    const [command = '', ...output] = step.trimEnd().split('\n');
    return { command, output: output.join('\n') };
  });
}

/** Returns a pattern for the documented output, in which `…` matches any text. */
export function matches(shown: string): RegExp {
  const parts = shown.split('…').map((part) => part.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`);
}

interface Call extends Required<Pick<EndpointRequest, 'method' | 'headers' | 'body'>> {
  readonly url: URL;
  readonly showsHead: boolean;
}

/** Parses a curl command. Supports only the options that the docs use: -s, -i, -X, -H and -d. */
export function parseCurl(command: string): Call {
  const [program, ...words] = [...command.matchAll(/'([^']*)'|(\S+)/g)].map(
    ([, quoted, bare]) => quoted ?? bare,
  );
  if (program !== 'curl') throw new Error(`expected a curl command, saw: ${command}`);
  let [method, url, body, showsHead] = ['GET', '', '', false];
  const headers: Record<string, string> = {};
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (word === '-i') showsHead = true;
    else if (word === '-X') method = words.shift() ?? '';
    else if (word === '-d') body = words.shift() ?? '';
    else if (word === '-H') {
      const [name = '', ...value] = (words.shift() ?? '').split(': ');
      headers[name] = value.join(': ');
    } else if (!word.startsWith('-')) url = word;
    else if (word !== '-s') throw new Error(`unsupported curl option: ${word}`);
  }
  return { url: new URL(url), method: method as Call['method'], headers, body, showsHead };
}

/** Formats a response as curl prints it, with only the headers listed in `shown`. */
export function printed(
  { showsHead }: Call,
  { status, headers, body }: EndpointResponse,
  shown: readonly string[],
): string {
  if (!showsHead) return body;
  const lines = shown.map((name) => `${name}: ${headers[name]}`);
  return [`HTTP/1.1 ${status} ${STATUS_CODES[status]}`, ...lines, '', body].join('\n');
}

/** A failed check as reports show it and journals keep it: long texts are cut, and the token is left out. */
import * as z from 'zod';
import { describeOutcome, excerpt, type Exchange } from './exchange.ts';
import type { FailedCheck } from './finding.ts';

export const failureSchema = z.strictObject({
  link: z.string(),
  expected: z.string(),
  seen: z.string(),
  calls: z.array(z.strictObject({ request: z.string(), outcome: z.string() })),
  hint: z.string(),
  /** The last lines of a node that ended or did not start. */
  output: z.array(z.string()).optional(),
});
export type Failure = z.infer<typeof failureSchema>;

const outputLinesMax = 8;
const outputLineLengthMax = 300;
const labelWidth = 10;

export function failureOf({ link, expected, seen, exchanges, hint, output }: FailedCheck): Failure {
  const calls = exchanges.map((one) => ({ request: describeRequest(one), outcome: describeOutcome(one) }));
  return { link, expected, seen, calls, hint, output: output === undefined ? undefined : lastLines(output) };
}

/** @param says the contract's words, unless the reader has them before the lines already */
export function failureLines(
  { link, expected, seen, calls, hint, output }: Failure,
  says?: string,
): string[] {
  return [
    ...labelled('contract', says === undefined ? [link] : [says, link]),
    ...labelled('expected', [expected]),
    ...labelled('seen', [seen]),
    ...calls.flatMap(({ request, outcome }) => labelled('  asked', [request, `→ ${outcome}`])),
    ...labelled('hint', [hint]),
    ...labelled('output', output?.length === 0 ? ['(it printed nothing)'] : output),
  ];
}

function labelled(label: string, lines: readonly string[] = []): string[] {
  return lines.map((line, at) => (at === 0 ? label : '').padEnd(labelWidth) + line);
}

function describeRequest({ node, request }: Exchange): string {
  const headers = Object.entries(request.headers ?? {})
    .map(([name, value]) => ` [${name}: ${name === 'authorization' ? 'Bearer …' : value}]`)
    .join('');
  const body = request.body === undefined ? '' : ` ${excerpt(request.body)}`;
  return `${node} ${request.method} ${excerpt(request.path)}${headers}${body}`;
}

function lastLines(output: string): string[] {
  const lines = output.trim() === '' ? [] : output.trimEnd().split('\n').slice(-outputLinesMax);
  return lines.map((line) =>
    line.length > outputLineLengthMax ? `${line.slice(0, outputLineLengthMax)}…` : line,
  );
}

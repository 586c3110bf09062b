/**
 * A failed check in the form in which it is reported and stored for grading: long texts are truncated, and
 * the cluster token is redacted.
 */
import * as z from 'zod';
import { redact } from '../../support/secrets.ts';
import { describeOutcome, forReport, type Exchange } from './exchange.ts';
import type { ApiFailure } from './api-result.ts';

export const failureSchema = z.strictObject({
  link: z.string(),
  expected: z.string(),
  seen: z.string(),
  calls: z.array(z.strictObject({ request: z.string(), outcome: z.string() })),
  hint: z.string(),
  /** The last output lines of a node that exited or failed to start. */
  output: z.array(z.string()).optional(),
});
type StoredApiFailure = z.infer<typeof failureSchema>;

const outputLinesMax = 8;
const outputLineLengthMax = 300;
const labelWidth = 10;

export function failureOf({
  link,
  expected,
  seen,
  evidence: [{ exchanges }],
  hint,
  output,
  hasAdapter,
}: ApiFailure): StoredApiFailure {
  return {
    link: hasAdapter === true ? 'docs/reference/yaml-adapter.md' : link,
    expected,
    seen,
    calls: exchanges.flatMap((each, at) => [...faultsBefore(each, exchanges.slice(0, at)), ...callsOf(each)]),
    hint,
    output: output === undefined ? undefined : lastLines(redact(output)),
  };
}

/** Returns the kills and restarts since the earlier requests. They are stored as calls without an outcome. */
function faultsBefore({ faults = [] }: Exchange, earlier: readonly Exchange[]): StoredApiFailure['calls'] {
  const shown = Math.max(0, ...earlier.map((each) => each.faults?.length ?? 0));
  return faults.slice(shown).map((fault) => ({ request: `The lab ${fault}.`, outcome: '' }));
}

/** Returns only requests that the node received. If the lab could not see them, it names the operation. */
function callsOf(exchange: Exchange): StoredApiFailure['calls'] {
  const { node, translated } = exchange;
  if (translated !== undefined && translated.length > 0)
    return translated.map(({ request, response }) => ({ request: `${node} ${request}`, outcome: response }));
  const request = translated === undefined ? describeRequest(exchange) : describeOperation(exchange);
  return [{ request, outcome: describeOutcome(exchange) }];
}

function describeOperation({ node, request: { method, path, body = '' } }: Exchange): string {
  const [, resource, key, action = method === 'GET' ? 'read' : 'write'] = path.split('/');
  const operation = key === undefined ? resource : `${action} ${key}`;
  return forReport(`${node} ${operation === 'leader' ? 'transfer' : operation} ${body}`.trimEnd());
}

/**
 * Formats a failed check as labelled lines for the terminal.
 * @param requirement the violated requirement; omit it if the caller has already printed it
 */
export function failureLines(
  { link, expected, seen, calls, hint, output }: StoredApiFailure,
  requirement?: string,
): string[] {
  return [
    ...labelled('contract', requirement === undefined ? [link] : [requirement, link]),
    ...labelled('expected', [expected]),
    ...labelled('seen', [seen]),
    ...calls.flatMap(({ request, outcome }) =>
      outcome === '' ? labelled('  fault', [request]) : labelled('  request', [request, `→ ${outcome}`]),
    ),
    ...labelled('hint', [hint]),
    ...labelled('output', output?.length === 0 ? ['(no output)'] : output),
  ];
}

function labelled(label: string, lines: readonly string[] = []): string[] {
  return lines.map((line, at) => (at === 0 ? label : '').padEnd(labelWidth) + line);
}

function describeRequest({ node, request }: Exchange): string {
  const headers = Object.entries(request.headers ?? {})
    .map(([name, value]) => ` [${name}: ${name === 'authorization' ? 'Bearer …' : value}]`)
    .join('');
  const body = request.body === undefined ? '' : ` ${forReport(request.body)}`;
  return `${node} ${request.method} ${forReport(request.path)}${headers}${body}`;
}

function lastLines(output: string): string[] {
  const lines = output.trim() === '' ? [] : output.trimEnd().split('\n').slice(-outputLinesMax);
  return lines.map((line) =>
    line.length > outputLineLengthMax ? `${line.slice(0, outputLineLengthMax)}…` : line,
  );
}

/** Assertions on responses. Each throws a `Mismatch` with the expected and the actual response. */
import {
  responseOf,
  describeOutcome,
  isFromAdapter,
  jsonObjectOf,
  type Exchange,
  forReport,
} from './exchange.ts';
import { Mismatch } from './mismatch.ts';
import { describeValue, summarizeExchange } from './summarize-exchange.ts';
import { isProblemType, statusOfProblem, type ProblemType } from '../../adapters/problem-types.ts';

/** @param earlier exchanges that led to this one, for the report */
export type ResponseExpectation = (exchange: Exchange, earlier?: readonly Exchange[]) => void;

/**
 * @param wanted `expected` in plain words
 * @param wrongData the exchange again, if it has succeeded with wrong data
 */
function fail(
  expected: string,
  wanted: string,
  exchange: Exchange,
  earlier: readonly Exchange[] = [],
  wrongData?: Exchange,
): never {
  // The outcome of an adapter's request is in plain words already.
  const summary = exchange.translated === undefined ? summarizeExchange(exchange, wanted) : undefined;
  throw new Mismatch(expected, describeOutcome(exchange), [...earlier, exchange], { summary }, wrongData);
}

/** Chooses between two texts for an expected response. A store with an adapter has statuses and bodies of its own. */
export function worded({ translated }: Exchange, ofContract: string, ofStore: string): string {
  return translated === undefined ? ofContract : ofStore;
}

/** Expects this HTTP status, with any body. */
export const hasStatus =
  (status: number): ResponseExpectation =>
  (exchange, earlier) => {
    if (responseOf(exchange)?.status !== status)
      fail(worded(exchange, `${status}`, 'a success'), `the status ${status}`, exchange, earlier);
  };

/** Expects 200 with a JSON object, and returns the object. `expected` is the text for the failure message. */
export function expectObject(
  exchange: Exchange,
  expected: string,
  earlier: readonly Exchange[] = [],
): Readonly<Record<string, unknown>> {
  const body = responseOf(exchange)?.status === 200 ? jsonObjectOf(exchange) : undefined;
  return body ?? fail(expected, 'it to succeed', exchange, earlier);
}

/** Expects a read to return `value`. */
export const holds =
  (value: string | null): ResponseExpectation =>
  (exchange, earlier = []) => {
    const json = forReport(JSON.stringify(value));
    const expected = worded(exchange, `200 {"value":${json}}`, value === null ? 'no value' : json);
    const { value: found } = expectObject(exchange, expected, earlier);
    if (found === value) return;
    const difference = typeof found === 'string' && value !== null ? differenceOf(value, found) : undefined;
    if (difference === undefined) fail(expected, describeValue(value), exchange, earlier, exchange);
    const summary = `a read from ${exchange.node} returned ${difference}`;
    throw new Mismatch(expected, difference, [...earlier, exchange], { summary }, exchange);
  };

const shortLengthMax = 80;
const contextLength = 8;

/**
 * Describes where two long values first differ. The report truncates long values, which could otherwise hide
 * the difference. Returns undefined for short values.
 */
function differenceOf(wanted: string, text: string): string | undefined {
  if (wanted.length <= shortLengthMax) return undefined;
  let offset = 0;
  while (offset < wanted.length && wanted[offset] === text[offset]) offset += 1;
  const near = (value: string): string =>
    JSON.stringify(value.slice(Math.max(0, offset - contextLength), offset + contextLength));
  return `a value of ${text.length} UTF-16 units (expected ${wanted.length}) that first differs at offset ${offset}: ${near(text)} instead of ${near(wanted)}`;
}

/** Expects a write to succeed. */
export const written: ResponseExpectation = (exchange, earlier) =>
  void expectObject(exchange, worded(exchange, '200 {}', 'an acknowledged write'), earlier);

/** Expects a compare-and-set to swap. */
export const swapped: ResponseExpectation = (exchange, earlier) => {
  const expected = worded(exchange, '200 {"swapped":true}', 'a successful compare-and-set');
  if (expectObject(exchange, expected, earlier).swapped !== true)
    fail(expected, 'it to report a swap', exchange, earlier, exchange);
};

/** Expects a compare-and-set not to swap, and to report `value` as the current value. */
export const notSwapped =
  (value: string | null): ResponseExpectation =>
  (exchange, earlier) => {
    const json = forReport(JSON.stringify(value));
    const expected = worded(
      exchange,
      `200 {"swapped":false,"value":${json}}`,
      `a failed comparison with ${json}`,
    );
    const { swapped: isSwapped, value: found } = expectObject(exchange, expected, earlier);
    const mayOmitValue = found === undefined && isFromAdapter(exchange);
    if (isSwapped !== false || (found !== value && !mayOmitValue))
      fail(expected, `it to fail, and to find ${describeValue(value)}`, exchange, earlier, exchange);
  };

/**
 * Returns the problem type of an error response, or undefined if the type is unknown or does not match the
 * HTTP status.
 */
export function problemTypeOf(exchange: Exchange): ProblemType | undefined {
  const type = jsonObjectOf(exchange)?.type;
  return isProblemType(type) && statusOfProblem[type] === responseOf(exchange)?.status ? type : undefined;
}

/** Whether the node responded that the outcome is unknown. Any error that an adapter throws means the same. */
export function isMaybe(exchange: Exchange): boolean {
  return (
    problemTypeOf(exchange) === 'maybe' || (isFromAdapter(exchange) && responseOf(exchange)?.status === 500)
  );
}

/** Whether the request timed out, or the node reported that its outcome is unknown. */
export function isUnknown(exchange: Exchange): boolean {
  const { outcome } = exchange;
  return outcome.kind === 'none' ? outcome.code === 'timeout' : isMaybe(exchange);
}

/** Expects an error response with one of these problem types, and the matching HTTP status. */
export const refused =
  (...allowed: readonly [ProblemType, ...ProblemType[]]): ResponseExpectation =>
  (exchange, earlier) => {
    const type = problemTypeOf(exchange);
    if (type !== undefined && allowed.includes(type)) return;
    fail(
      allowed.map((name) => `${statusOfProblem[name]} {"type":"${name}"}`).join(' or '),
      `the error ${allowed.map((name) => `"${name}"`).join(' or ')}`,
      exchange,
      earlier,
    );
  };

export function meets(exchange: Exchange, expected: ResponseExpectation): boolean {
  try {
    expected(exchange);
    return true;
  } catch (error) {
    if (error instanceof Mismatch) return false;
    throw error;
  }
}

/** Expectations of an answer. Each throws a `Mismatch` that names the expected answer and the actual one. */
import { answerOf, describeOutcome, jsonObjectOf, type Exchange, excerpt } from './exchange.ts';
import { Mismatch } from './mismatch.ts';
import { isProblemType, statusOfProblem, type ProblemType } from '../../cluster/adapters/problem-types.ts';

/** @param earlier exchanges that led to this one, for the report */
export type Expectation = (exchange: Exchange, earlier?: readonly Exchange[]) => void;

function fail(expected: string, exchange: Exchange, earlier: readonly Exchange[] = []): never {
  throw new Mismatch(expected, describeOutcome(exchange), [...earlier, exchange]);
}

/** This status, with any body. */
export const answeredWith =
  (status: number): Expectation =>
  (exchange, earlier) => {
    if (answerOf(exchange)?.status !== status) fail(`${status}`, exchange, earlier);
  };

/** 200 and a JSON object. `expected` is for the message. */
export function expectObject(
  exchange: Exchange,
  expected: string,
  earlier: readonly Exchange[] = [],
): Readonly<Record<string, unknown>> {
  const body = answerOf(exchange)?.status === 200 ? jsonObjectOf(exchange) : undefined;
  return body ?? fail(expected, exchange, earlier);
}

/** A read's answer. */
export const holds =
  (value: string | null): Expectation =>
  (exchange, earlier = []) => {
    const expected = `200 {"value":${excerpt(JSON.stringify(value))}}`;
    const { value: found } = expectObject(exchange, expected, earlier);
    if (found === value) return;
    const difference = typeof found === 'string' && value !== null ? differenceOf(value, found) : undefined;
    if (difference === undefined) fail(expected, exchange, earlier);
    throw new Mismatch(expected, difference, [...earlier, exchange]);
  };

const shortLengthMax = 80;
const contextLength = 8;

/** The first difference of two long values, which excerpts would not show. Undefined for short ones. */
function differenceOf(wanted: string, text: string): string | undefined {
  if (wanted.length <= shortLengthMax) return undefined;
  let place = 0;
  while (place < wanted.length && wanted[place] === text[place]) place += 1;
  const near = (value: string): string =>
    JSON.stringify(value.slice(Math.max(0, place - contextLength), place + contextLength));
  return `a value of ${text.length} instead of ${wanted.length} UTF-16 units, which differs from unit ${place} on: ${near(text)} instead of ${near(wanted)}`;
}

/** A write's answer. */
export const written: Expectation = (exchange, earlier) => void expectObject(exchange, '200 {}', earlier);

/** The answer of a compare-and-set that matched. */
export const swapped: Expectation = (exchange, earlier) => {
  const expected = '200 {"swapped":true}';
  if (expectObject(exchange, expected, earlier).swapped !== true) fail(expected, exchange, earlier);
};

/** The answer of a compare-and-set that found `value` instead. */
export const notSwapped =
  (value: string | null): Expectation =>
  (exchange, earlier) => {
    const expected = `200 {"swapped":false,"value":${excerpt(JSON.stringify(value))}}`;
    const { swapped: isSwapped, value: found } = expectObject(exchange, expected, earlier);
    if (isSwapped !== false || found !== value) fail(expected, exchange, earlier);
  };

/** The listed type of a refusal, if it is one: a problem whose type belongs to its status. */
export function problemTypeOf(exchange: Exchange): ProblemType | undefined {
  const type = jsonObjectOf(exchange)?.type;
  return isProblemType(type) && statusOfProblem[type] === answerOf(exchange)?.status ? type : undefined;
}

/** A problem with one of these types and the status that belongs to it. */
export const refused =
  (...allowed: readonly [ProblemType, ...ProblemType[]]): Expectation =>
  (exchange, earlier) => {
    const type = problemTypeOf(exchange);
    if (type !== undefined && allowed.includes(type)) return;
    fail(allowed.map((one) => `${statusOfProblem[one]} {"type":"${one}"}`).join(' or '), exchange, earlier);
  };

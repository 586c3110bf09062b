/**
 * Maps a node's HTTP response or a transport error to the outcome `ok`, `fail` or `info` (unknown), as the
 * outcome table in the node contract specifies.
 */
import type { RegisterRequest } from '@raft-lab/workloads';
import * as z from 'zod';
import type { EndpointResponse, EndpointError } from '../../cluster/adapters/endpoint.ts';
import { parseJson } from '../../support/parse-json.ts';
import { isProblemType, statusOfProblem } from '../../cluster/adapters/problem-types.ts';

export type Outcome =
  /** The operation took effect. */
  | { readonly type: 'ok'; readonly answer: RegisterResult }
  /** The operation did not take effect and never will. */
  | { readonly type: 'fail'; readonly error: string; readonly leader?: string | null }
  /**
   * The outcome is unknown: the operation may take effect at any time, or never. `broken` is set if the
   * response body does not have the format that the node contract requires.
   */
  | {
      readonly type: 'info';
      readonly error: string;
      readonly broken?: { readonly problem: string; readonly body: string };
    };

/**
 * The result of a successful operation, as recorded in the history. For a compare-and-set that did not swap,
 * the register's current value is optional.
 */
export type RegisterResult =
  | { readonly f: 'read'; readonly value: string | null }
  | { readonly f: 'write'; readonly value: string }
  | { readonly f: 'cas'; readonly value: { readonly swapped: boolean; readonly value?: string | null } };

/**
 * Returns whether an error response guarantees that the request had no effect. The status must be 4xx or 503,
 * and the error `type` in the body must be one that the node contract lists for that status.
 */
function isRefusal(status: number, type: string): boolean {
  return isProblemType(type) && statusOfProblem[type] === status && (status < 500 || status === 503);
}

const problemSchema = z.compile(z.looseObject({ type: z.string(), leader: z.string().nullish() }));
const readBody = z.compile(z.looseObject({ value: z.string().nullable() }));
const writeBody = z.compile(z.looseObject({}));
const casBody = z.compile(z.looseObject({ swapped: z.boolean(), value: z.string().nullish() }));
const bodyShownMax = 200;

export function outcomeOfResponse(request: RegisterRequest, response: EndpointResponse): Outcome {
  const { status } = response;
  if (status >= 200 && status < 300) return outcomeOfSuccess(request, response, parseJson(response.body));
  return outcomeOfProblem(response);
}

/** Maps a non-2xx response to a definite failure or an unknown outcome. */
export function outcomeOfProblem({ status, body }: EndpointResponse): Exclude<Outcome, { type: 'ok' }> {
  const problem = problemSchema.safeParse(parseJson(body));
  if (!problem.success) return { type: 'info', error: `${status} without a problem type` };
  const { type, leader } = problem.data;
  const error = `${status} ${type}`;
  if (!isRefusal(status, type)) return { type: 'info', error };
  return { type: 'fail', error, ...(leader === undefined ? {} : { leader }) };
}

/** Whether the node's API lacks the operation. */
export function isUnsupported(outcome: Outcome): boolean {
  return outcome.type === 'fail' && outcome.error.startsWith(`${statusOfProblem['method-not-allowed']} `);
}

export function outcomeOfError(error: EndpointError): Exclude<Outcome, { type: 'ok' }> {
  // `not-sent` means that no connection was made, so the request cannot have taken effect.
  return { type: error.code === 'not-sent' ? 'fail' : 'info', error: error.code };
}

function outcomeOfSuccess(request: RegisterRequest, response: EndpointResponse, body: unknown): Outcome {
  const broken = (problem: string): Outcome => ({
    type: 'info',
    error: `${response.status} with a body that violates the contract`,
    broken: { problem, body: response.body.slice(0, bodyShownMax) },
  });
  switch (request.f) {
    case 'read': {
      const read = readBody.safeParse(body);
      return read.success
        ? { type: 'ok', answer: { f: 'read', value: read.data.value } }
        : broken('expected {"value": string or null}');
    }
    case 'write':
      return writeBody.safeParse(body).success
        ? { type: 'ok', answer: { f: 'write', value: request.value } }
        : broken('expected a JSON object');
    case 'cas': {
      const cas = casBody.safeParse(body);
      if (!cas.success)
        return broken('expected {"swapped": true} or {"swapped": false, "value": string or null}');
      const { swapped, value } = cas.data;
      const valueField = swapped || value === undefined ? {} : { value };
      return { type: 'ok', answer: { f: 'cas', value: { swapped, ...valueField } } };
    }
  }
}

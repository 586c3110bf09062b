/**
 * Maps a node's HTTP response or a transport error to the outcome `ok`, `fail` or `info` (unknown), as the
 * outcome table in the node contract specifies.
 */
import { registerOperations, type RegisterResult, type KeyRequest } from '@raft-lab/workloads';
import * as z from 'zod';
import { viaAdapter, type EndpointResponse, type EndpointError } from '../../adapters/endpoint.ts';
import { excerpt } from '../../support/excerpt.ts';
import { parseJson } from '../../support/parse-json.ts';
import { isProblemType, statusOfProblem } from '../../adapters/problem-types.ts';

export type { RegisterResult };

export type ClientOutcome =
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
 * Returns whether an error response guarantees that the request had no effect. The status must be 4xx or 503,
 * and the error `type` in the body must be one that the node contract lists for that status.
 */
function isRefusal(status: number, type: string): boolean {
  return isProblemType(type) && statusOfProblem[type] === status && (status < 500 || status === 503);
}

const problemSchema = z.compile(z.looseObject({ type: z.string(), leader: z.string().nullish() }));
const bodyShownMax = 200;

export function outcomeOfResponse(request: KeyRequest, response: EndpointResponse): ClientOutcome {
  const { status } = response;
  if (status >= 200 && status < 300) return outcomeOfSuccess(request, response, parseJson(response.body));
  return outcomeOfProblem(response);
}

/** Maps a non-2xx response to a definite failure or an unknown outcome. A store's own error text follows a colon. */
export function outcomeOfProblem({
  status,
  headers,
  body,
}: EndpointResponse): Exclude<ClientOutcome, { type: 'ok' }> {
  const problem = problemSchema.safeParse(parseJson(body));
  if (!problem.success) return { type: 'info', error: `${status} without a problem type` };
  const { type, title, leader } = problem.data;
  const error =
    headers.via === viaAdapter && typeof title === 'string'
      ? `${isProblemType(type) ? `${status} ${type}` : 'maybe'}: ${excerpt(title, bodyShownMax)}`
      : `${status} ${type}`;
  if (!isRefusal(status, type)) return { type: 'info', error };
  return { type: 'fail', error, ...(leader === undefined ? {} : { leader }) };
}

/** Whether the node's API lacks the operation. */
export function isUnsupported(outcome: ClientOutcome): boolean {
  return outcome.type === 'fail' && outcome.error.startsWith(`${statusOfProblem['method-not-allowed']} `);
}

export function outcomeOfError(error: EndpointError): Exclude<ClientOutcome, { type: 'ok' }> {
  // `not-sent` means that no connection was made, so the request cannot have taken effect.
  return { type: error.code === 'not-sent' ? 'fail' : 'info', error: error.code };
}

function outcomeOfSuccess(request: KeyRequest, response: EndpointResponse, body: unknown): ClientOutcome {
  const result = registerOperations.resultIn(request, body);
  if (!('problem' in result)) return { type: 'ok', answer: result };
  return {
    type: 'info',
    error: `${response.status} with a body that violates the contract`,
    broken: { problem: result.problem, body: response.body.slice(0, bodyShownMax) },
  };
}

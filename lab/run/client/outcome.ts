/**
 * Maps a node's HTTP response or a transport error to the outcome `ok`, `fail` or `info` (unknown), as the
 * outcome table in the node contract specifies.
 */
import { registerOperations, type RegisterResult, type KeyRequest } from '@raft-lab/workloads';
import * as z from 'zod';
import { viaAdapter, type EndpointResponse, type EndpointError } from '../../adapters/endpoint.ts';
import { digestSchema, type Digest, type MembershipResponse } from '../../formats/history/history.ts';
import { excerpt } from '../../support/excerpt.ts';
import { parseJson } from '../../support/parse-json.ts';
import { isProblemType, statusOfProblem } from '../../adapters/problem-types.ts';
import { redact } from '../../support/secrets.ts';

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

export type FailedOutcome = Exclude<ClientOutcome, { type: 'ok' }>;

/**
 * The outcome of an administrative request. `fail` means that the request did not take effect and never will.
 * `info` means that the outcome is unknown: the request may have taken effect, or may do so later.
 */
export type ClusterOutcome =
  | { readonly type: 'ok'; readonly answer?: MembershipResponse }
  | { readonly type: 'fail' | 'info'; readonly error: string };

interface ErrorFields {
  readonly status: number;
  readonly type: string;
  readonly leader?: string | null | undefined;
}

/**
 * Returns whether an error response guarantees that the request had no effect. The status must be 4xx or 503,
 * and the error `type` in the body must be one that the node contract lists for that status.
 */
function isRefusal(status: number, type: string): boolean {
  return isProblemType(type) && statusOfProblem[type] === status && (status < 500 || status === 503);
}

const problemSchema = z.compile(z.looseObject({ type: z.string(), leader: z.string().nullish() }));
export const bodyShownMax = 200;

/** Returns an adapter's result as text for a message. A client library may return a `bigint`, which JSON lacks. */
export function bodyOf(fields: unknown): string {
  return JSON.stringify(fields, (_, value: unknown) => (typeof value === 'bigint' ? `${value}n` : value));
}

export function outcomeOfResponse(request: KeyRequest, response: EndpointResponse): ClientOutcome {
  const { status, body } = response;
  if (status >= 200 && status < 300) return outcomeOfSuccess(request, parseJson(body), response);
  return outcomeOfProblem(response);
}

/** Maps a non-2xx response to a definite failure or an unknown outcome. */
export function outcomeOfProblem({ status, headers, body }: EndpointResponse): FailedOutcome {
  const problem = problemSchema.safeParse(parseJson(body));
  if (!problem.success) return { type: 'info', error: `${status} without a problem type` };
  const { type, title, leader } = problem.data;
  if (headers.via === viaAdapter && typeof title === 'string')
    return outcomeOfAdapterProblem({ status, type, title, leader });
  return failedOutcome({ status, type, leader }, `${status} ${type}`);
}

/** The store's own error text follows a colon. */
export function outcomeOfAdapterProblem(problem: ErrorFields & { readonly title: string }): FailedOutcome {
  const { status, type, title } = problem;
  const kind = isProblemType(type) ? `${status} ${type}` : 'maybe';
  return failedOutcome(problem, `${kind}: ${excerpt(title, bodyShownMax)}`);
}

function failedOutcome({ status, type, leader }: ErrorFields, error: string): FailedOutcome {
  if (!isRefusal(status, type)) return { type: 'info', error };
  return { type: 'fail', error, ...(leader === undefined ? {} : { leader }) };
}

/** Whether the node's API lacks the operation. */
export function isUnsupported(outcome: ClientOutcome): boolean {
  return outcome.type === 'fail' && outcome.error.startsWith(`${statusOfProblem['method-not-allowed']} `);
}

export function outcomeOfError(error: EndpointError): FailedOutcome {
  // `not-sent` means that no connection was made, so the request cannot have taken effect.
  return { type: error.code === 'not-sent' ? 'fail' : 'info', error: error.code };
}

/** @param response the one in which the fields came, if any */
export function outcomeOfSuccess(
  request: KeyRequest,
  fields: unknown,
  response?: EndpointResponse,
): ClientOutcome {
  const result = registerOperations.resultIn(request, fields);
  if (!('problem' in result)) return { type: 'ok', answer: result };
  const { status = 200, body = bodyOf(fields) } = response ?? {};
  return {
    type: 'info',
    error: `${status} with a body that violates the contract`,
    broken: { problem: result.problem, body: redact(body).slice(0, bodyShownMax) },
  };
}

export function digestIn(fields: unknown, body = bodyOf(fields)): Digest | { readonly error: string } {
  const error = `expected { appliedIndex, appliedHash }, found ${redact(body).slice(0, bodyShownMax)}`;
  return digestSchema.safeParse(fields).data ?? { error };
}

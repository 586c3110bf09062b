/**
 * The outcome table of the contract: the outcome of an operation follows from its answer, or from the lack of
 * one.
 */
import type { RegisterRequest } from '@raft-lab/workloads';
import * as z from 'zod';
import type { EndpointResponse, EndpointError } from '../../cluster/adapters/endpoint.ts';
import { parseJson } from '../../support/parse-json.ts';
import { isProblemType, statusOfProblem } from '../../cluster/adapters/problem-types.ts';

export type Outcome =
  /** The operation happened, with this answer. */
  | { readonly type: 'ok'; readonly answer: RegisterAnswer }
  /** The operation did not happen and never will. */
  | { readonly type: 'fail'; readonly error: string; readonly leader?: string | null }
  /** It may take effect now, later or never. `broken` if the answer itself breaks the contract. */
  | {
      readonly type: 'info';
      readonly error: string;
      readonly broken?: { readonly problem: string; readonly body: string };
    };

/** The answer to an operation, as the history tells it. A refused swap need not name the value that it saw. */
export type RegisterAnswer =
  | { readonly f: 'read'; readonly value: string | null }
  | { readonly f: 'write'; readonly value: string }
  | { readonly f: 'cas'; readonly value: { readonly swapped: boolean; readonly value?: string | null } };

/**
 * Whether this answer promises "it did not happen": a 4xx or 503 with a listed type that belongs to that
 * status, and nothing else.
 */
function isRefusal(status: number, type: string): boolean {
  return isProblemType(type) && statusOfProblem[type] === status && (status < 500 || status === 503);
}

const problemSchema = z.looseObject({ type: z.string(), leader: z.string().nullish() });
const readBody = z.looseObject({ value: z.string().nullable() });
const writeBody = z.looseObject({});
const casBody = z.looseObject({ swapped: z.boolean(), value: z.string().nullish() });
const bodyShownMax = 200;

export function outcomeOfAnswer(request: RegisterRequest, answer: EndpointResponse): Outcome {
  const { status } = answer;
  if (status >= 200 && status < 300) return outcomeOfSuccess(request, answer, parseJson(answer.body));
  return outcomeOfProblem(answer);
}

/** An answer that is no success: a refusal, or nothing that can be known. */
export function outcomeOfProblem({ status, body }: EndpointResponse): Exclude<Outcome, { type: 'ok' }> {
  const problem = problemSchema.safeParse(parseJson(body));
  if (!problem.success) return { type: 'info', error: `${status} without a problem type` };
  const { type, leader } = problem.data;
  const error = `${status} ${type}`;
  if (!isRefusal(status, type)) return { type: 'info', error };
  return { type: 'fail', error, ...(leader === undefined ? {} : { leader }) };
}

export function outcomeOfError(error: EndpointError): Exclude<Outcome, { type: 'ok' }> {
  // Without a connection nothing was sent, so nothing can have happened.
  return { type: error.code === 'not-sent' ? 'fail' : 'info', error: error.code };
}

function outcomeOfSuccess(request: RegisterRequest, answer: EndpointResponse, body: unknown): Outcome {
  const broken = (problem: string): Outcome => ({
    type: 'info',
    error: `${answer.status} with a body that is not as the contract says`,
    broken: { problem, body: answer.body.slice(0, bodyShownMax) },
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

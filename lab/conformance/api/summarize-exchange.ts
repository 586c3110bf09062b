/** Says in plain words what a check asked of a node, and what it got. The reader may never have seen HTTP. */
import { isProblemType, statusOfProblem, type ProblemType } from '../../adapters/problem-types.ts';
import { excerpt } from '../../support/excerpt.ts';
import { describeOutcome, jsonObjectOf, responseOf, type Exchange } from './exchange.ts';

const valueLengthMax = 40;

export const describeValue = (value: unknown): string =>
  value === null || value === undefined ? 'no value' : excerpt(JSON.stringify(value), valueLengthMax);

const reasons: Readonly<Partial<Record<ProblemType, string>>> = {
  'not-leader': 'because it is not the leader',
  'no-leader': 'because it knows no leader',
  'change-in-progress': 'because a change is in progress',
  'stale-configuration': 'because the configuration has changed',
};

function operationOf({ request: { method, path } }: Exchange): string {
  const [, resource, , action] = path.split('/');
  const operations: Readonly<Record<string, string>> = {
    'GET registers': 'a read',
    'PUT registers': 'a write',
    'GET status': 'a request for its status',
    'GET membership': 'a request for its configuration',
    'PUT membership': 'a membership change',
    'POST snapshot': 'a request for a snapshot',
    'POST leader': 'a leadership transfer',
  };
  if (method === 'POST' && action === 'cas') return 'a compare-and-set';
  return operations[`${method} ${resource}`] ?? 'an undefined request';
}

/** @param wanted completes "the check expected …" */
export function summarizeExchange(exchange: Exchange, wanted: string): string {
  return `${whatHappened(exchange)}, but the check expected ${wanted}`;
}

function whatHappened(exchange: Exchange): string {
  const { node, outcome, request } = exchange;
  const [operation, response, body] = [operationOf(exchange), responseOf(exchange), jsonObjectOf(exchange)];
  if (outcome.kind === 'none' && outcome.code === 'timeout')
    return `${node} did not respond to ${operation} within ${request.timeoutMs} ms`;
  if (response === undefined) return `${node} did not respond to ${operation} (${describeOutcome(exchange)})`;
  const { type, value, swapped } = body ?? {};
  if (type === 'maybe') return `${node} reported that the outcome of ${operation} is unknown`;
  if (response.status >= 400 && isProblemType(type) && statusOfProblem[type] === response.status)
    return `${node} rejected ${operation} ${reasons[type] ?? `as "${type}"`}`;
  if (response.status !== 200) return `${node} responded to ${operation} with the status ${response.status}`;
  if (body === undefined) return `the response of ${node} to ${operation} was not an object`;
  if (swapped === false) return `${operation} on ${node} failed, and found ${describeValue(value)}`;
  if (operation !== 'a read') return `${node} accepted ${operation}`;
  return `a read from ${node} returned ${value === undefined ? 'no field "value"' : describeValue(value)}`;
}

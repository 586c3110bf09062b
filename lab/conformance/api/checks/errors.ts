/** Checks that a node rejects malformed requests, and that a rejected write has no effect. */
import { read, write, type ApiRequest } from '../requests.ts';
import { sequence, type Probe, type ApiCheck } from '../check.ts';
import { responseOf, describeOutcome, type Exchange } from '../exchange.ts';
import { holds, refused, written } from '../expectations.ts';
import { Mismatch } from '../mismatch.ts';
import type { ProblemType } from '../../../adapters/problem-types.ts';

const json = { 'content-type': 'application/json' };

/** Builds a check that each request is rejected with `type`, and leaves the register unchanged. */
const refuses = (type: ProblemType, requests: (key: string) => readonly ApiRequest[]): ApiCheck['run'] =>
  sequence((key) => [
    [write(key, 'before'), written],
    ...requests(key).flatMap((request): readonly Probe[] => [
      [request, refused(type)],
      [read(key), holds('before')],
    ]),
  ]);

const put = (key: string, body: string, headers: Readonly<Record<string, string>> = json): ApiRequest => ({
  method: 'PUT',
  path: `/registers/${key}`,
  body,
  headers,
});
const post = (key: string, body: string): ApiRequest => ({
  method: 'POST',
  path: `/registers/${key}/cas`,
  body,
  headers: json,
});

const badBody = {
  section: 'errors',
  hint: 'Validate the whole body before you forward or propose the request, and convert parser exceptions into a JSON error body (application/problem+json).',
} as const;

export const errorChecks: readonly ApiCheck[] = [
  {
    ...badBody,
    name: 'body-not-json',
    says: 'A body that is not valid JSON is rejected with 400 bad-request, and changes nothing.',
    run: refuses('bad-request', (key) => [
      put(key, '{"value":'),
      put(key, 'one'),
      put(key, ''),
      post(key, '{"from":"before","to":"after"'),
    ]),
  },
  {
    ...badBody,
    name: 'body-not-an-object',
    says: 'A JSON body that is not an object is rejected with 400 bad-request.',
    run: refuses('bad-request', (key) => [
      put(key, '["after"]'),
      put(key, '"after"'),
      put(key, 'null'),
      post(key, '[]'),
    ]),
  },
  {
    ...badBody,
    name: 'body-missing-field',
    says: 'A write without "value", or a compare-and-set without "from" or "to", is rejected with 400 bad-request.',
    run: refuses('bad-request', (key) => [
      put(key, '{}'),
      post(key, '{"from":"before"}'),
      post(key, '{"to":"after"}'),
    ]),
  },
  {
    ...badBody,
    name: 'body-unknown-field',
    says: 'A body with an unknown field is rejected with 400 bad-request.',
    run: refuses('bad-request', (key) => [
      put(key, '{"value":"after","ttl":5}'),
      post(key, '{"from":"before","to":"after","value":"x"}'),
    ]),
  },
  {
    name: 'body-other-media-type',
    says: 'A body that is not application/json is rejected with 415 unsupported-media-type.',
    section: 'errors',
    hint: 'Check the content type before you parse the body.',
    run: refuses('unsupported-media-type', (key) => [
      put(key, '{"value":"after"}', { 'content-type': 'text/plain' }),
      put(key, 'value=after', { 'content-type': 'application/x-www-form-urlencoded' }),
    ]),
  },
  {
    name: 'body-with-charset',
    says: 'The content type application/json is also accepted with charset=utf-8.',
    section: 'registers',
    hint: 'Compare only the media type, ignoring its parameters and its case.',
    run: sequence((key) =>
      ['application/json; charset=utf-8', 'Application/JSON;charset=UTF-8'].map((type) => [
        put(key, '{ "value" : "one" }\n', { 'content-type': type }),
        written,
      ]),
    ),
  },
  {
    name: 'no-such-route',
    says: 'An unknown path returns 404 not-found.',
    section: 'errors',
    hint: 'Replace your framework’s default 404 page with a JSON error body (application/problem+json).',
    run: sequence(() =>
      ['/', '/nowhere', '/registers', '/registers/x/y', '/status/x'].map((path) => [
        { method: 'GET', path },
        refused('not-found'),
      ]),
    ),
  },
  {
    name: 'no-such-method',
    says: 'A known path with an unsupported method returns 405 method-not-allowed.',
    section: 'errors',
    hint: 'Check the method explicitly: many routers return 404 here, and some accept any method.',
    run: sequence((key) => {
      const requests: readonly ApiRequest[] = [
        { method: 'DELETE', path: `/registers/${key}` },
        { method: 'POST', path: `/registers/${key}`, json: { value: 'one' } },
        { method: 'PUT', path: `/registers/${key}/cas`, json: { from: null, to: 'one' } },
        { method: 'GET', path: `/registers/${key}/cas` },
        { method: 'PUT', path: '/status', json: {} },
      ];
      return [
        ...requests.map((request): Probe => [request, refused('method-not-allowed')]),
        [read(key), holds(null)],
      ];
    }),
  },
];

/**
 * Checks of the `content-type` header. They run late, and examine the responses that all earlier checks
 * received.
 */
export const contentTypeChecks: readonly ApiCheck[] = [
  {
    name: 'content-type-of-answers',
    says: 'Successful JSON responses have the content type application/json.',
    section: 'registers',
    hint: 'Set the content-type header on every response.',
    runsWithNodesDown: true,
    run: ({ records }) => {
      failIfMislabelled(
        records.mislabelledSuccess,
        'application/json on every 200 response with a JSON body',
      );
      return {
        counts: { responses: records.jsonResponses },
        skipReason: 'no node responded with 200 and JSON',
      };
    },
  },
  {
    name: 'content-type-of-problems',
    says: 'Error responses have the content type application/problem+json.',
    section: 'errors',
    hint: 'Set the content-type header on every error response.',
    runsWithNodesDown: true,
    run: ({ records }) => {
      failIfMislabelled(records.mislabelledProblem, 'application/problem+json on every error response');
      return {
        counts: { responses: records.problemResponses },
        skipReason: 'no node responded with a problem type',
      };
    },
  },
];

function failIfMislabelled(exchange: Exchange | undefined, expected: string): void {
  if (exchange === undefined) return;
  const type = responseOf(exchange)?.headers['content-type'];
  const header = type === undefined ? 'no content-type' : `content-type: ${type}`;
  throw new Mismatch(`content-type: ${expected}`, `${header} on ${describeOutcome(exchange)}`, [exchange], {
    summary: `${exchange.node} sent a response without the content type ${expected}`,
  });
}

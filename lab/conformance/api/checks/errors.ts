/** Requests that make no sense: a node refuses them. A refused write must not have happened. */
import { read, write, type Ask } from '../asks.ts';
import { inTurn, type Probe, type Check } from '../check.ts';
import { answerOf, describeOutcome, type Exchange } from '../exchange.ts';
import { holds, refused, written } from '../expectations.ts';
import { Mismatch } from '../mismatch.ts';
import type { ProblemType } from '../../../cluster/adapters/problem-types.ts';

const json = { 'content-type': 'application/json' };

/** Each of these requests on a register that holds a value is refused with `type`, and the value stays. */
const refuses = (type: ProblemType, asks: (key: string) => readonly Ask[]): Check['run'] =>
  inTurn((key) => [
    [write(key, 'before'), written],
    ...asks(key).flatMap((ask): readonly Probe[] => [
      [ask, refused(type)],
      [read(key), holds('before')],
    ]),
  ]);

const put = (key: string, body: string, headers: Readonly<Record<string, string>> = json): Ask => ({
  method: 'PUT',
  path: `/registers/${key}`,
  body,
  headers,
});
const post = (key: string, body: string): Ask => ({
  method: 'POST',
  path: `/registers/${key}/cas`,
  body,
  headers: json,
});

const badBody = {
  section: 'errors',
  hint: 'Validate the whole body before the request goes anywhere, and turn your parser’s exception into a problem document.',
} as const;

export const errorChecks: readonly Check[] = [
  {
    ...badBody,
    name: 'body-not-json',
    says: 'A body that is not JSON is 400 bad-request, and changes nothing.',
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
    says: 'JSON that is not an object is 400 bad-request.',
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
    says: 'A missing field is 400 bad-request: value, and both from and to.',
    run: refuses('bad-request', (key) => [
      put(key, '{}'),
      post(key, '{"from":"before"}'),
      post(key, '{"to":"after"}'),
    ]),
  },
  {
    ...badBody,
    name: 'body-unknown-field',
    says: 'An unknown field is 400 bad-request.',
    run: refuses('bad-request', (key) => [
      put(key, '{"value":"after","ttl":5}'),
      post(key, '{"from":"before","to":"after","value":"x"}'),
    ]),
  },
  {
    name: 'body-other-media-type',
    says: 'A body that is not application/json is 415 unsupported-media-type.',
    section: 'errors',
    hint: 'Look at the content type before you parse.',
    run: refuses('unsupported-media-type', (key) => [
      put(key, '{"value":"after"}', { 'content-type': 'text/plain' }),
      put(key, 'value=after', { 'content-type': 'application/x-www-form-urlencoded' }),
    ]),
  },
  {
    name: 'body-with-charset',
    says: 'application/json may come with charset=utf-8.',
    section: 'registers',
    hint: 'Compare the media type alone, without its parameters and without regard to case.',
    run: inTurn((key) =>
      ['application/json; charset=utf-8', 'Application/JSON;charset=UTF-8'].map((type) => [
        put(key, '{ "value" : "one" }\n', { 'content-type': type }),
        written,
      ]),
    ),
  },
  {
    name: 'no-such-route',
    says: 'A path that is no route is 404 not-found.',
    section: 'errors',
    hint: 'Replace the page that your framework shows for unknown routes.',
    run: inTurn(() =>
      ['/', '/nowhere', '/registers', '/registers/x/y', '/status/x'].map((path) => [
        { method: 'GET', path },
        refused('not-found'),
      ]),
    ),
  },
  {
    name: 'no-such-method',
    says: 'A route with another method is 405 method-not-allowed.',
    section: 'errors',
    hint: 'Many routers answer 404 here, and some take any method.',
    run: inTurn((key) => {
      const asks: readonly Ask[] = [
        { method: 'DELETE', path: `/registers/${key}` },
        { method: 'POST', path: `/registers/${key}`, json: { value: 'one' } },
        { method: 'PUT', path: `/registers/${key}/cas`, json: { from: null, to: 'one' } },
        { method: 'GET', path: `/registers/${key}/cas` },
        { method: 'PUT', path: '/status', json: {} },
      ];
      return [...asks.map((ask): Probe => [ask, refused('method-not-allowed')]), [read(key), holds(null)]];
    }),
  },
];

/** Judged at the end, over every answer that came. */
export const contentTypeChecks: readonly Check[] = [
  {
    name: 'content-type-of-answers',
    says: 'JSON answers are application/json.',
    section: 'registers',
    hint: 'Set the header on every answer.',
    triesAnyway: true,
    run: ({ records }) => {
      hasNo(records.answerInOtherType, 'application/json on every answer of 200 with JSON');
      return { counts: { responses: records.jsonResponses }, ifNone: 'no node responded with 200 and JSON' };
    },
  },
  {
    name: 'content-type-of-problems',
    says: 'Errors are application/problem+json.',
    section: 'errors',
    hint: 'Set the header wherever you answer with a problem type.',
    triesAnyway: true,
    run: ({ records }) => {
      hasNo(records.refusalInOtherType, 'application/problem+json on every problem');
      return {
        counts: { responses: records.problemResponses },
        ifNone: 'no node responded with a problem type',
      };
    },
  },
];

function hasNo(exchange: Exchange | undefined, expected: string): void {
  if (exchange === undefined) return;
  const type = answerOf(exchange)?.headers['content-type'];
  const header = type === undefined ? 'no content-type' : `content-type: ${type}`;
  throw new Mismatch(`content-type: ${expected}`, `${header} on ${describeOutcome(exchange)}`, [exchange]);
}

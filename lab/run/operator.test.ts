import { describe, expect, test } from '@jest/globals';
import {
  EndpointError,
  type Endpoint,
  type EndpointResponse,
  type EndpointRequest,
} from '../adapters/endpoint.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { OperatorEvent } from '../formats/history/history.ts';
import { editOf } from './nemesis/edit.ts';
import { generatePlan } from '../formats/plan/generate/generate-plan.ts';
import { Operator } from './operator.ts';
import { Recorder } from './recorder.ts';
import { RunContext } from './run-context.ts';

const voters = ['n1', 'n2', 'n3'];
const plan = generatePlan({ seed: 1, nodes: 3, durationMs: 1_000, kinds: [], rate: 1 });

const json = (status: number, body: object): EndpointResponse => ({
  status,
  headers: {},
  body: JSON.stringify(body),
});
const refusal = (status: number, type: string) => json(status, { type });

/**
 * Sets up a fake cluster that runs in virtual time. It returns the given `responses` in order, and accepts
 * every request after that.
 */
function operating(responses: readonly (EndpointResponse | EndpointError)[], leader: string | null = 'n1') {
  const left = [...responses];
  const seen: EndpointRequest[] = [];
  let membership = { index: 3, voters, learners: [] as string[], joint: null };
  let nowMs = 0;
  const endpoint: Endpoint = {
    send(request) {
      if (request.method === 'GET')
        return Promise.resolve({ ...json(200, membership), headers: { etag: `"${membership.index}"` } });
      seen.push(request);
      const next = left.shift();
      if (next instanceof EndpointError) return Promise.reject(next);
      if (next !== undefined) return Promise.resolve(next);
      if (request.path !== '/membership') return Promise.resolve(json(200, {}));
      const wanted = JSON.parse(request.body ?? '') as { voters: string[]; learners: string[] };
      membership = { ...wanted, index: membership.index + 2, joint: null };
      return Promise.resolve(json(200, membership));
    },
  };
  const cluster = {
    token: 'secret',
    nodes: [...voters, 'n4'],
    endpoint: () => endpoint,
    onExit: () => undefined,
    clock: {
      nowNs: () => nowMs * 1e6,
      sleep: (ms: number) => {
        nowMs += ms;
        return Promise.resolve();
      },
    },
  };
  const recorder = new Recorder(() => nowMs * 1e6, {
    append: () => undefined,
    close: () => Promise.resolve(),
  });
  const context = new RunContext({
    plan,
    cluster: cluster as unknown as Cluster,
    recorder,
    signal: new AbortController().signal,
    stopWith: () => undefined,
  });
  Object.defineProperty(context.observer, 'leader', { get: () => leader });
  const operator = new Operator(context);
  const events = () =>
    recorder.events
      .filter((event): event is OperatorEvent => event.process === 'operator')
      .map(({ type }) => type);
  const force = (configuration: typeof membership): void => void (membership = configuration);
  const possible = () =>
    context.configurations.possible.map((configuration) => configuration.voters.join('+'));
  const elect = (node: string | null): void => void (leader = node);
  return { operator, elect, events, force, possible, seen };
}

const withoutLast = () => editOf(['n3'], 'outside');

describe('a membership change', () => {
  test('sends the token and the ETag of the current configuration', async () => {
    const { operator, seen, possible } = operating([]);
    expect(await operator.change('s', withoutLast)).toEqual({ kind: 'done' });
    expect(seen).toMatchObject([
      {
        method: 'PUT',
        path: '/membership',
        headers: { authorization: 'Bearer secret', 'if-match': '"3"' },
        body: JSON.stringify({ voters: ['n1', 'n2'], learners: [] }),
      },
    ]);
    expect(possible()).toEqual(['n1+n2']);
  });

  test('is retried after a rejection, and every attempt is recorded', async () => {
    const { operator, events } = operating([
      refusal(409, 'change-in-progress'),
      refusal(412, 'stale-configuration'),
      refusal(503, 'not-leader'),
      refusal(504, 'maybe'),
    ]);
    expect(await operator.change('s', withoutLast)).toEqual({ kind: 'done' });
    expect(events().filter((type) => type !== 'invoke')).toEqual(['fail', 'fail', 'fail', 'info', 'ok']);
  });

  test('may be chosen again only while all earlier attempts were definitely rejected', async () => {
    const free: boolean[] = [];
    const { operator } = operating([
      refusal(409, 'change-in-progress'),
      new EndpointError('closed', 'closed'),
      refusal(409, 'change-in-progress'),
    ]);
    await operator.change('s', (_leader, isFree) => {
      free.push(isFree);
      return withoutLast();
    });
    expect(free).toEqual([true, true, false, false]);
  });

  test('is not chosen again if the requested configuration is already active', async () => {
    const granted = { index: 5, voters: ['n1', 'n2'], learners: [], joint: null };
    const { operator, force, events } = operating([new EndpointError('closed', 'closed')]);
    let chosen = 0;
    const requested = await operator.change('s', () => {
      chosen += 1;
      // The request takes effect, but its response is lost.
      force(granted);
      return withoutLast();
    });
    expect(requested).toEqual({ kind: 'done' });
    expect(chosen).toBe(1);
    expect(events()).toEqual(['invoke', 'info', 'invoke', 'ok']);
  });

  test('times out with the last error, and leaves both configurations possible', async () => {
    const { operator, possible } = operating(Array<EndpointResponse>(1_000).fill(refusal(504, 'maybe')));
    expect(await operator.change('s', withoutLast)).toEqual({
      kind: 'given-up',
      reason: expect.stringMatching(/12 s.*504 maybe/),
    });
    expect(possible()).toEqual(['n1+n2+n3', 'n1+n2']);
  });

  test.each([
    ['maybe', 504, ['n1+n2']],
    ['change-in-progress', 409, ['n1+n2+n3']],
  ])(
    'an abandoned change is completed at the end only if it may take effect: %s',
    async (type, status, settled) => {
      const { operator, seen, possible } = operating([refusal(status, type)]);
      expect(await operator.changeOnce('s', withoutLast())).toMatchObject({ kind: 'given-up' });
      expect(seen).toHaveLength(1);
      await operator.settle();
      expect(possible()).toEqual(settled);
    },
  );

  test('gives up at once if no voter would be left', async () => {
    const { operator } = operating([]);
    expect(await operator.change('s', () => editOf(voters, 'outside'))).toEqual({
      kind: 'given-up',
      reason: expect.not.stringContaining('timed out'),
    });
  });

  test('times out without a request if there is no leader', async () => {
    const { operator, seen } = operating([], null);
    expect(await operator.change('s', withoutLast)).toMatchObject({ kind: 'given-up' });
    expect(seen).toEqual([]);
  });

  test('waits for the previous change', async () => {
    const { operator, possible } = operating([refusal(409, 'change-in-progress')]);
    await Promise.all([
      operator.change('a', withoutLast),
      operator.change('b', () => editOf(['n4'], 'voter')),
    ]);
    expect(possible()).toEqual(['n1+n2+n4']);
  });
});

describe('a transfer', () => {
  test('is retried until the leader has attempted it, whatever the result', async () => {
    const { operator, events } = operating([refusal(503, 'not-leader'), refusal(504, 'maybe')]);
    expect(await operator.transferLeadership('s', 'n2')).toEqual({ kind: 'done' });
    expect(events().filter((type) => type !== 'invoke')).toEqual(['fail', 'info']);
  });

  test('times out if every request is rejected', async () => {
    const { operator } = operating(Array<EndpointResponse>(1_000).fill(refusal(503, 'not-leader')));
    expect(await operator.transferLeadership('s', 'n2')).toMatchObject({ kind: 'given-up' });
  });
});

describe('at the end of the run', () => {
  test('a change that timed out is requested again', async () => {
    const { operator, possible } = operating(Array<EndpointResponse>(120).fill(refusal(504, 'maybe')));
    await operator.change('s', withoutLast);
    expect(possible()).toHaveLength(2);
    await operator.settle();
    expect(possible()).toEqual(['n1+n2']);
  });

  test('a spare is removed, although no leader received the first request for that', async () => {
    const { operator, elect, possible } = operating([]);
    await operator.change('s', () => editOf(['n4'], 'voter'));
    elect(null);
    const revert = editOf(['n4'], 'outside');
    await operator.change('s', () => revert, revert);
    elect('n1');
    await operator.settle();
    expect(possible()).toEqual(['n1+n2+n3']);
  });

  test('nothing is requested if all changes were accepted', async () => {
    const { operator, seen } = operating([]);
    await operator.settle();
    await operator.change('s', withoutLast);
    await operator.settle();
    expect(seen).toHaveLength(1);
  });
});

test('provokes one rejection with an outdated ETag, but only after a change', async () => {
  const { operator, seen } = operating([]);
  await operator.provokeRejection();
  expect(seen).toEqual([]);
  await operator.change('s', () => editOf(['n4'], 'voter'));
  await operator.provokeRejection();
  expect(seen.map(({ headers }) => headers?.['if-match'])).toEqual(['"3"', '"3"']);

  const rejected = operating([refusal(409, 'change-in-progress')]);
  await rejected.operator.change('s', () => editOf(['n4'], 'voter'));
  await rejected.operator.provokeRejection();
  expect(rejected.seen).toHaveLength(2);
});

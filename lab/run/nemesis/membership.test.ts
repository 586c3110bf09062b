import { describe, expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import type { Membership, Status } from '../../formats/history/history.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import { edited } from './edit.ts';
import { membership } from './membership.ts';
import type { Context, ResolvedFault, NemesisView } from './nemesis.ts';
import { viewOf } from './testdata/view.ts';

type Change = Extract<Fault, { kind: 'membership' }>;

const five = ['n1', 'n2', 'n3', 'n4', 'n5'];
const whole: Membership = { voters: five, learners: [] };
const everything = ['membership', 'joint', 'snapshot'];

function view(features: readonly string[], more: Partial<NemesisView> = {}): NemesisView {
  const status: Status = {
    id: 'n1',
    role: 'leader',
    term: 1,
    leader: 'n1',
    features: [...features],
    snapshotIndex: 500,
  };
  return viewOf(five, { spares: ['n6'], status: () => status, ...more });
}

const change = (kind: Change['change'], target: string, stays?: true): Change => ({
  kind: 'membership',
  change: kind,
  target,
  ...(stays === undefined ? {} : { stays }),
});

const resolve = (fault: Change, of: NemesisView) => membership.resolve(fault, of, seededRandom(3));

describe('the targets of a membership change', () => {
  test('are the leaving nodes, followed by the joining spare', () => {
    const replaced = resolve(change('replace', 'n2'), view(everything));
    expect(replaced).toMatchObject({ kind: 'resolved', nodes: ['n2', 'n6'] });
    expect(resolve(change('add', 'spare'), view(everything))).toMatchObject({ nodes: ['n6'] });
    expect(resolve(change('remove', 'n4+n5'), view(everything))).toMatchObject({ nodes: ['n4', 'n5'] });
  });

  test("need no leader in a store's addition", () => {
    const store = view(everything, {
      leader: null,
      memberLimits: { rejoins: false, needed: new Map(), mayJoin: () => true },
    });
    expect(resolve(change('add', 'spare', true), store)).toMatchObject({ kind: 'resolved', nodes: ['n6'] });
  });

  test.each<[string, string, string[], object]>([
    ['any node', 'leader', [], { nodes: ['n1'] }],
    ['a follower in place of a leader that is needed', 'leader', ['n1', 'n2', 'n3', 'n5'], { nodes: ['n4'] }],
    ['a needed node that the plan names', 'n2', ['n2'], { nodes: ['n2'] }],
  ])('in a store can be %s', (_, target, nodes, expected) => {
    const needed = new Map(nodes.map((node) => [node, 'a reason']));
    const store = view(everything, { memberLimits: { rejoins: true, needed, mayJoin: () => true } });
    expect(resolve(change('remove', target), store)).toMatchObject(expected);
  });

  const missing = (feature: string) => ({
    code: 'missing-feature',
    reason: expect.stringMatching(`^n1 .*"${feature}"`),
  });

  test.each<[string, Change, NemesisView, object]>([
    ['without the membership feature', change('remove', 'n2'), view([]), missing('membership')],
    [
      'of several voters without joint consensus',
      change('remove', 'n2+n3'),
      view(['membership']),
      missing('joint'),
    ],
    [
      'that replaces a voter without joint consensus',
      change('replace', 'n2'),
      view(['membership']),
      missing('joint'),
    ],
    ['without a spare', change('add', 'spare'), view(everything, { spares: [] }), { code: 'no-spare' }],
    ['without a leader', change('add', 'spare'), view(everything, { leader: null }), { code: 'no-leader' }],
    [
      'that leaves no voter',
      change('remove', 'n1'),
      view(everything, { voters: ['n1'] }),
      { code: 'no-voter-left' },
    ],
  ])('a change %s is skipped', (_name, fault, state, skip) => {
    expect(resolve(fault, state)).toMatchObject({ kind: 'skipped', ...skip });
  });

  test('exclude a node that another step has added', () => {
    const of = view(everything, {
      nodes: [...five, 'n6'],
      running: ['n6'],
      voters: [...five, 'n6'],
      temporaryMembers: ['n6'],
    });
    expect(resolve(change('demote', 'voters:1'), of)).toMatchObject({ kind: 'skipped' });
    expect(resolve(change('demote', 'voters:1'), { ...of, temporaryMembers: [] })).toMatchObject({
      nodes: ['n6'],
    });
  });

  test('a single-voter change does not need joint consensus', () => {
    expect(resolve(change('remove', 'n2'), view(['membership']))).toMatchObject({ kind: 'resolved' });
    expect(resolve(change('add', 'spare'), view(['membership']))).toMatchObject({ kind: 'resolved' });
  });
});

/**
 * Returns a fake cluster that rejects a membership change `refusals` times and then accepts it. The requests
 * are recorded.
 */
function granting(leaders: readonly string[] = ['n1'], refusals = 0) {
  const requested: Membership[] = [];
  const started: string[] = [];
  let now = whole;
  const unused = () => Promise.reject(new Error('unexpected call'));
  const unusedSync = () => {
    throw new Error('unexpected call');
  };
  const context: Context = {
    links: { impose: unused, move: unused, lift: unused, reset: unused },
    control: {
      kill: unused,
      stop: unused,
      cutPower: unused,
      stallDisk: unused,
      resumeDisk: unused,
      failDisk: unused,
      pause: unused,
      resume: unused,
      keepRemoved: unused,
      start: (node) => Promise.resolve(void started.push(node)),
    },
    damage: unused,
    operator: {
      change(_step, choose) {
        for (let attempt = 0; attempt <= refusals; attempt += 1) {
          const wanted = edited(now, choose(leaders[attempt] ?? 'n1', true));
          requested.push(wanted);
          if (attempt === refusals) now = wanted;
        }
        return Promise.resolve({ kind: 'done' });
      },
      changeOnce: unused,
      takeSnapshot: unused,
      maintain: unused,
      transferLeadership: unused,
    },
    clients: {
      sendBurst: unusedSync,
      fillLog: unusedSync,
      write: unusedSync,
      avoid: unusedSync,
      stopAvoiding: unusedSync,
    },
    view: () => view(everything),
    snapshotEntries: 100,
    random: seededRandom(1),
    delaySchedule: (work) => work,
    sleep: () => Promise.resolve(),
  };
  return { requested, started, context, now: () => now };
}

const resolved = (fault: Change, nodes: readonly string[]): ResolvedFault<Change> => ({
  step: 's',
  fault,
  nodes,
  rules: [],
});

describe('a step', () => {
  test.each<[Change, string[], Membership]>([
    [change('remove', 'n2'), ['n2'], { voters: ['n1', 'n3', 'n4', 'n5'], learners: [] }],
    [change('demote', 'n2'), ['n2'], { voters: ['n1', 'n3', 'n4', 'n5'], learners: ['n2'] }],
    [change('add', 'spare'), ['n6'], { voters: [...five, 'n6'], learners: [] }],
    [change('replace', 'n2'), ['n2', 'n6'], { voters: ['n1', 'n3', 'n4', 'n5', 'n6'], learners: [] }],
  ])('%j requests the change, and then reverts it', async (fault, nodes, expected) => {
    const { requested, context, now } = granting();
    await membership.begin(resolved(fault, nodes), context);
    expect(requested).toEqual([expected]);
    await membership.end(resolved(fault, nodes), context);
    expect(now()).toEqual(whole);
  });

  test('with `stays` is not reverted', async () => {
    const { requested, context } = granting();
    await membership.end(resolved(change('replace', 'n2', true), ['n2', 'n6']), context);
    expect(requested).toEqual([]);
  });

  test('starts a spare only if it was never started', async () => {
    const fresh = granting();
    await membership.begin(resolved(change('add', 'spare'), ['n6']), fresh.context);
    expect(fresh.started).toEqual(['n6']);
    const alreadyStarted = granting();
    const context = { ...alreadyStarted.context, view: () => view(everything, { nodes: [...five, 'n6'] }) };
    await membership.begin(resolved(change('add', 'spare'), ['n6']), context);
    expect(alreadyStarted.started).toEqual([]);
  });

  test('that targets the leader uses the leader at the time of the request', async () => {
    const { context, now } = granting(['n1', 'n3'], 1);
    const begun = await membership.begin(resolved(change('remove', 'leader'), ['n1']), context);
    expect(begun).toEqual({ nodes: ['n3'] });
    expect(now().voters).toEqual(['n1', 'n2', 'n4', 'n5']);
  });

  test('that targets the leader is retried if the next leader accepted the change', async () => {
    const { requested, context, now } = granting();
    let changes = 0;
    // The first leader, n1, does not respond. n3 takes over and accepts the request to remove n1.
    const moving: Context['operator'] = {
      ...context.operator,
      change(step, choose) {
        changes += 1;
        if (changes === 1) choose('n1', true);
        return context.operator.change(step, () => choose('n3', changes > 1));
      },
    };
    const begun = await membership.begin(resolved(change('remove', 'leader'), ['n1']), {
      ...context,
      operator: moving,
    });
    expect(begun).toEqual({ nodes: ['n3'] });
    expect(requested.map(({ voters }) => voters.join(' '))).toEqual([
      'n2 n3 n4 n5',
      'n1 n2 n3 n4 n5',
      'n1 n2 n4 n5',
    ]);
    expect(now().voters).toEqual(['n1', 'n2', 'n4', 'n5']);
  });

  test('does not add back a spare that was removed because it was the leader', async () => {
    const { context, now } = granting(['n6']);
    await membership.begin(resolved(change('remove', 'leader'), ['n6']), context);
    await membership.end(resolved(change('remove', 'leader'), ['n6']), context);
    expect(now()).toEqual(whole);
  });
});

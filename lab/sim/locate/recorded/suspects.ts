/** Finds the action that a failure is about. The message that proves a violation often comes much later. */
import type { RaftRuleName } from '../../../check/rules/rules.ts';
import { fieldsAfter } from '../../../formats/recording/fields.ts';
import type { Write } from '../../../formats/recording/recording.ts';
import { decidingLine, lineAt } from './branches.ts';
import { membersIn, type Code } from './code.ts';
import {
  becomes,
  calls,
  campaigns,
  clientField,
  describeInput,
  endOf,
  writeTo,
  type Suspect,
  type Turn,
} from './turns.ts';
import { namesBehind } from './values.ts';

/** @param turns those of one node, up to the failure */
type Finder = (turns: readonly Turn[], code: Code) => Suspect | undefined;

const laterTurnsMax = 50;

function last(describe: (turn: Turn, code: Code) => Omit<Suspect, 'turn'> | false | undefined): Finder {
  return (turns, code) => {
    for (const turn of turns.toReversed()) {
      const found = describe(turn, code);
      if (found !== undefined && found !== false) return { turn, ...found };
    }
    return undefined;
  };
}

function latestOf(...finders: readonly Finder[]): Finder {
  return (turns, code) =>
    finders.flatMap((find) => find(turns, code) ?? []).toSorted((a, b) => b.turn.index - a.turn.index)[0];
}

function changed(
  key: 'role' | 'term' | 'commitIndex' | 'lastLogIndex' | 'snapshotIndex',
  test: (turn: Turn) => boolean = () => true,
): Finder {
  return last(
    (turn, code) =>
      turn.input.kind !== 'start' &&
      turn.before[key] !== turn.after[key] &&
      test(turn) && {
        did: `changed its ${key} from ${turn.before[key]} to ${turn.after[key]}, after ${describeInput(turn)}`,
        focus: { decided: writeTo(turn, code.behindStatus(key))?.position },
      },
  );
}

/** The vote is the field that gets the name of a candidate when the node grants its request. */
function voteIn({ request, response, writes }: Turn): Write | undefined {
  return response?.voteGranted === true ? writes.find(({ value }) => value === request?.peer) : undefined;
}

function handled(test: (turn: Turn) => boolean): Finder {
  return last((turn) => {
    if (turn.request === undefined || !test(turn)) return undefined;
    const verdict = turn.response?.voteGranted ?? turn.response?.success;
    const verb = verdict === undefined ? 'handled' : verdict ? 'accepted' : 'rejected';
    return {
      did: `${verb} ${describeInput(turn)}`,
      focus: { decided: (voteIn(turn) ?? turn.response)?.position },
    };
  });
}

const vote = handled(({ request }) => request?.type === 'RequestVote');
const rejection = handled(
  ({ request, response, after }) =>
    request?.term === after.term &&
    ((response?.voteGranted ?? response?.success) === false || response?.nextOffset === 0),
);
const append = handled(
  ({ request, response }) => response?.success === true && request?.entries?.length !== 0,
);
const snapshot = handled(({ request }) => request?.type === 'InstallSnapshot');
const commit = changed('commitIndex');
const stepDown = changed(
  'role',
  ({ before, after }) => before.role === 'leader' && before.term === after.term,
);
const compaction = changed('snapshotIndex');
const cut = changed(
  'lastLogIndex',
  ({ before, after }) => (after.lastLogIndex ?? 0) < (before.lastLogIndex ?? 0),
);

const request = last(({ sent }) => {
  const message = sent.at(-1);
  return (
    message && {
      did: `sent ${message.type} of term ${message.term} to ${message.peer}`,
      focus: { decided: message.position },
    }
  );
});

/** Finds the last news from the follower that is furthest behind. */
const laggingFollower: Finder = (turns, code) => {
  const byPeer = [
    ...Map.groupBy(
      turns.filter(({ received }) => received?.to && received.to.type !== 'RequestVote'),
      ({ received }) => received?.peer,
    ).values(),
  ];
  const progress = (own: readonly Turn[]): number => {
    const { to, success } = own.at(-1)?.received ?? {};
    return to === undefined || success === false ? -1 : endOf(to);
  };
  const [own = []] = byPeer.toSorted((a, b) => progress(a) - progress(b));
  const responseTo = (test: (received: NonNullable<Turn['received']>) => boolean) =>
    last(
      (turn) =>
        turn.received &&
        test(turn.received) && { did: `handled ${describeInput(turn)}`, focus: { lacks: calls.send } },
    )(own, code);
  return responseTo(({ to }) => to?.type === 'InstallSnapshot') ?? responseTo(() => true);
};

const tick = (lacks: RegExp): Finder =>
  last(
    ({ input, before, after }) =>
      input.kind === 'timer' &&
      before.role === after.role && {
        did: `got a tick, and kept the role ${after.role} in term ${after.term}`,
        focus: { lacks },
      },
  );

const keptLeading: Finder = (turns, code) =>
  tick(becomes('follower'))(
    turns.filter(({ after, sent }) => after.role === 'leader' && sent.length === 0),
    code,
  );
const election: Finder = (turns, code) => request(turns.filter(campaigns), code);

function reply(operations: RegExp, status = /./): Finder {
  return (turns, code) =>
    last(({ replies, index, input }) => {
      const sent =
        input.kind === 'client' && input.operation === 'timeout'
          ? undefined
          : replies.findLast((each) => status.test(String(each.status)));
      const asked =
        sent &&
        turns.find(
          (turn) => turn.index <= index && turn.input.kind === 'client' && turn.input.client === sent.client,
        );
      return (
        asked &&
        operations.test(describeInput(asked)) && {
          did: `responded to ${describeInput(asked)} with the status ${sent.status}`,
          focus: asked.index === index ? { decided: sent.position } : { computed: sent.position },
        }
      );
    })(turns, code);
}

/** Finds the last request of a client if it got no response: at the end of the leadership, or where the node last looked at it. */
const waitingClient: Finder = (turns, code) => {
  const asked = turns.findLast(({ input }) => input.kind === 'client' && input.operation !== 'timeout');
  if (asked?.input.kind !== 'client') return undefined;
  const [{ client }, later] = [asked.input, turns.slice(turns.indexOf(asked))];
  if (later.some(({ replies, lines }) => lines.length > 0 && replies.some((each) => each.client === client)))
    return undefined;
  const deposed = later.find(({ before, after }) => before.role === 'leader' && after.role !== 'leader');
  if (deposed !== undefined)
    return {
      turn: deposed,
      did: `stepped down, and did not respond to ${describeInput(asked)}`,
      focus: { lacks: calls.refuse },
    };
  const [field = '', did] = [clientField(asked), `got ${describeInput(asked)}, and did not respond`];
  const lookedAt = last(
    (turn) =>
      turn.lines.some((line) => membersIn(code.statement(line)).includes(field)) && {
        did,
        focus: { lacks: calls.respond },
      },
  );
  return (
    lookedAt(later.slice(0, laterTurnsMax), code) ?? { turn: asked, did, focus: { lacks: calls.respond } }
  );
};

/** Finds the event that should have put off the last election. The timer is the number that the tick has compared. */
const earlyElection: Finder = (turns, code) => {
  const turn = turns.findLast((each) => campaigns(each) || each.response?.voteGranted === true);
  const sent = turn && campaigns(turn) ? lineAt(turn.lines, turn.sent[0]?.position) : undefined;
  if (turn === undefined || sent === undefined) return undefined;
  const earlier = turns.slice(0, turns.indexOf(turn));
  const fields = fieldsAfter(earlier.flatMap(({ writes }) => writes));
  const timer = namesBehind(code, turn.lines, decidingLine(code, turn.lines, sent)).filter(
    (name) => typeof fields[name] === 'number' && !Number.isInteger(fields[name]),
  );
  const reset = earlier.findLast(
    (each) =>
      campaigns(each) ||
      each.response?.voteGranted === true ||
      (each.before.role === 'leader' && each.after.role !== 'leader') ||
      (each.request?.type !== 'RequestVote' && each.request?.term === each.after.term),
  );
  if (reset === undefined || timer.length === 0 || writeTo(reset, timer)) return request([turn], code);
  return {
    turn: reset,
    did: `left ${timer.join(' and ')} unchanged after ${describeInput(reset)}, and later started an election`,
    focus: { lacks: timer },
  };
};

/** Finds durable state that a restart changed: at the write that was never flushed, or else in the recovery. */
const lostInRestart: Finder = (turns, code) => {
  const names = [
    ...code.behindStatus('term', 'lastLogIndex'),
    ...turns.flatMap((turn) => voteIn(turn)?.path[0] ?? []),
  ];
  const starts = turns.flatMap(({ input }, at) => (input.kind === 'start' ? at : []));
  return starts.slice(1).flatMap((at, number): Suspect[] => {
    const [life, start] = [turns.slice(starts[number], at), turns[at]];
    const [before, after] = [
      fieldsAfter(life.flatMap(({ writes }) => writes)),
      fieldsAfter(start?.writes ?? []),
    ];
    const name = names.find((each) => JSON.stringify(before[each]) !== JSON.stringify(after[each]));
    const turn = name === undefined ? undefined : life.findLast((each) => writeTo(each, [name]));
    if (name === undefined || turn === undefined || start === undefined) return [];
    const { position, value } = turn.writes.findLast(({ path }) => path[0] === name) ?? {};
    const saves = life
      .slice(life.indexOf(turn))
      .flatMap(({ outputs }) => outputs.filter((output) => output.kind === 'disk'));
    const saved = saves.findIndex(
      ({ data }) =>
        data !== undefined &&
        (value === undefined ||
          typeof value === 'object' ||
          JSON.stringify(data).includes(JSON.stringify(value))),
    );
    if (saved >= 0 && saves.slice(saved).some(({ operation }) => operation !== 'append'))
      return [
        {
          turn: start,
          did: `restarted with another value of ${name} than it had before`,
          focus: { lacks: [name] },
        },
      ];
    const save = turn.outputs.findLast(
      (output) => output.kind === 'disk' && (output.position ?? 0) > (position ?? 0),
    );
    return [
      {
        turn,
        did: `made a change to ${name} that the next restart lost`,
        focus: { computed: save?.position ?? position },
      },
    ];
  })[0];
};

const newConfiguration = last(
  (turn, code) =>
    turn.before.configIndex !== turn.after.configIndex &&
    turn.after.role === 'leader' && {
      did: `appended the configuration at index ${turn.after.configIndex}`,
      focus: { decided: writeTo(turn, code.behindStatus('lastLogIndex'))?.position },
    },
);
const recovery = last(
  ({ input, before, after, writes }, code) =>
    input.kind === 'start' &&
    before.role !== undefined &&
    (after.snapshotIndex ?? 0) > 0 && {
      did: `restarted from a snapshot up to entry ${after.snapshotIndex}`,
      focus: {
        computed: writes.findLast(({ path: [name = ''] }) =>
          code.behindStatus('appliedIndex', 'appliedHash').includes(name),
        )?.position,
      },
    },
);
const sentSnapshot = last(({ sent }) => {
  const message = sent.find(({ type }) => type === 'InstallSnapshot');
  return message && { did: `sent InstallSnapshot to ${message.peer}`, focus: { computed: message.position } };
});
const application = last((turn, code) => {
  const write = writeTo(turn, code.behindStatus('appliedHash'));
  return (
    write && { did: `applied a command after ${describeInput(turn)}`, focus: { decided: write.position } }
  );
});
const changeRequest = last(
  ({ input, replies }) =>
    input.kind === 'client' &&
    input.operation === 'change' && {
      did: `${replies.length > 0 ? 'responded to' : 'accepted'} a change of the members`,
      focus: { decided: replies[0]?.position },
    },
);
const client = latestOf(waitingClient, reply(/./));
const logUpdate = [lostInRestart, latestOf(snapshot, compaction, recovery, sentSnapshot), cut, append];

/** For each group of rules, what can violate it, the likeliest first. */
const finders: readonly (readonly [readonly RaftRuleName[], readonly Finder[]])[] = [
  [
    ['term-remembered', 'terms-grow'],
    [lostInRestart, changed('term')],
  ],
  [
    [
      'votes-remembered',
      'one-vote-a-term',
      'vote-repeated',
      'votes-for-newer-logs',
      'votes-answered',
      'removed-ignored',
    ],
    [lostInRestart, vote],
  ],
  [
    ['earlier-terms-ignored'],
    [handled(({ request: message, before }) => (message?.term ?? 0) < (before.term ?? 0))],
  ],
  [['leader-defended', 'election-timer-reset', 'time-outs-drawn', 'steps-down'], [earlyElection]],
  [['voters-campaign'], [tick(becomes('candidate'))]],
  [['elected-by-quorum', 'one-leader-a-term'], [changed('role', ({ after }) => after.role === 'leader')]],
  [['leader-has-quorum'], [stepDown, keptLeading]],
  [['removed-leader-leaves'], [latestOf(election, keptLeading)]],
  [
    ['commits-own-term', 'committed-on-quorum', 'follower-commit', 'answered-when-committed'],
    [commit, reply(/write/)],
  ],
  [['takes-entries'], [rejection]],
  [
    ['agrees-before-appending', 'acknowledges-the-leaders'],
    [handled(({ response: message }) => message?.success === true)],
  ],
  [
    [
      'log-remembered',
      'snapshot-remembered',
      'truncates-conflicts-only',
      'log-matching',
      'tells-its-log',
      'entries-keep-term',
      'installs-news',
      'snapshots-are-whole',
      'latest-configuration',
      'leader-appends-only',
      'leader-completeness',
      'applied-in-order',
      'equal-applied-hash',
      'committed-never-changes',
    ],
    logUpdate,
  ],
  [['goes-back-to-agreement', 'followers-catch-up', 'snapshot-sent', 'retries-calls'], [laggingFollower]],
  [['reads-need-round', 'reads-need-own-term', 'reads-wait-for-applying'], [reply(/read/, /200/)]],
  [['no-means-never'], [reply(/write/, /503/)]],
  [['retries-once'], [application, reply(/write/)]],
  [
    ['clients-answered', 'leader-serves', 'commits-what-quorum-holds', 'done-when-said'],
    [stepDown, client],
  ],
  [
    ['changes-need-own-term', 'one-change-at-a-time', 'promotes-caught-up', 'quorums-intersect'],
    [latestOf(newConfiguration, changeRequest)],
  ],
];
const forStall = [lostInRestart, client, rejection];
const forAny = [
  latestOf(
    request,
    handled(() => true),
    reply(/./),
  ),
  tick(calls.send),
];

/** `rank` is lower for a likelier suspect, and compares those of several nodes. */
export function suspectOf(
  turns: readonly Turn[],
  code: Code,
  rule: RaftRuleName | undefined,
): (Suspect & { readonly rank: number }) | undefined {
  const [, specific = []] =
    rule === undefined ? [[], forStall] : (finders.find(([rules]) => rules.includes(rule)) ?? []);
  for (const [rank, find] of [...specific, ...forAny].entries()) {
    const suspect = find(turns, code);
    if (suspect !== undefined) return { ...suspect, rank };
  }
  return undefined;
}

/** Each finder returns the last time that a node did one kind of thing. */
import { fieldsAfter } from '../../../formats/recording/fields.ts';
import { conditionsOf, decidingLine, isInAccessor, lineAt } from './branches.ts';
import { membersIn, type Code } from './code.ts';
import {
  becomes,
  calls,
  campaigns,
  clientField,
  describeInput,
  endOf,
  voteIn,
  writeTo,
  type Suspect,
  type RecordedTransition,
} from './transitions.ts';
import { namesBehind } from './values.ts';

/** @param turns those of one node, up to the failure */
export type Finder = (turns: readonly RecordedTransition[], code: Code) => Suspect | undefined;

const laterTurnsMax = 50;

function last(
  describe: (turn: RecordedTransition, code: Code) => Omit<Suspect, 'turn'> | false | undefined,
): Finder {
  return (turns, code) => {
    for (const turn of turns.toReversed()) {
      const found = describe(turn, code);
      if (found !== undefined && found !== false) return { turn, ...found };
    }
    return undefined;
  };
}

export function latestOf(...finders: readonly Finder[]): Finder {
  return (turns, code) =>
    finders.flatMap((find) => find(turns, code) ?? []).toSorted((a, b) => b.turn.index - a.turn.index)[0];
}

export function changed(
  key: 'role' | 'term' | 'commitIndex' | 'lastLogIndex' | 'snapshotIndex',
  test: (turn: RecordedTransition) => boolean = () => true,
): Finder {
  return last(
    (turn, code) =>
      turn.input.kind !== 'start' &&
      turn.before[key] !== turn.after[key] &&
      test(turn) && {
        did: `changed its ${key} from ${turn.before[key]} to ${turn.after[key]}, after ${describeInput(turn)}`,
        focus: {
          decided: turn.writes.findLast(({ path: [name = ''] }) => code.behindStatus(key).includes(name))
            ?.position,
        },
      },
  );
}

export function handled(test: (turn: RecordedTransition) => boolean): Finder {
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

export const vote: Finder = handled(({ request }) => request?.type === 'RequestVote');
export const rejection: Finder = handled(
  ({ request, response, after }) =>
    request?.term === after.term &&
    ((response?.voteGranted ?? response?.success) === false || response?.nextOffset === 0),
);
export const append: Finder = handled(
  ({ request, response }) => response?.success === true && request?.entries?.length !== 0,
);
export const snapshot: Finder = handled(({ request }) => request?.type === 'InstallSnapshot');
export const commit: Finder = changed('commitIndex');
export const stepDown: Finder = changed(
  'role',
  ({ before, after }) => before.role === 'leader' && before.term === after.term,
);
export const compaction: Finder = changed('snapshotIndex');
export const cut: Finder = changed(
  'lastLogIndex',
  ({ before, after }) => (after.lastLogIndex ?? 0) < (before.lastLogIndex ?? 0),
);

export const request: Finder = last(({ sent }) => {
  const message = sent.at(-1);
  return (
    message && {
      did: `sent ${message.type} of term ${message.term} to ${message.peer}`,
      focus: { decided: message.position },
    }
  );
});

/** Finds the last news from the follower that is furthest behind. */
export const laggingFollower: Finder = (turns, code) => {
  const byPeer = [
    ...Map.groupBy(
      turns.filter(({ received }) => received?.to && received.to.type !== 'RequestVote'),
      ({ received }) => received?.peer,
    ).values(),
  ];
  const progress = (own: readonly RecordedTransition[]): number => {
    const { to, success } = own.at(-1)?.received ?? {};
    return to === undefined || success === false ? -1 : endOf(to);
  };
  const [own = []] = byPeer.toSorted((a, b) => progress(a) - progress(b));
  const responseTo = (test: (received: NonNullable<RecordedTransition['received']>) => boolean) =>
    last(
      (turn) =>
        turn.received &&
        test(turn.received) && { did: `handled ${describeInput(turn)}`, focus: { lacks: calls.send } },
    )(own, code);
  return responseTo(({ to }) => to?.type === 'InstallSnapshot') ?? responseTo(() => true);
};

export const tick = (lacks: RegExp | 'snapshotIndex'): Finder =>
  last(
    ({ input, before, after }) =>
      input.kind === 'timer' &&
      before.role === after.role && {
        did: `got a tick, and kept the role ${after.role} in term ${after.term}`,
        focus: { lacks },
      },
  );

export const keptLeading: Finder = (turns, code) =>
  tick(becomes('follower'))(
    turns.filter(({ after, sent }) => after.role === 'leader' && sent.length === 0),
    code,
  );
export const election: Finder = (turns, code) => request(turns.filter(campaigns), code);

export function reply(operations: RegExp, status = /./): Finder {
  return (turns, code) =>
    last(({ replies, index, input, lines }) => {
      const sent =
        input.kind === 'client' && input.operation === 'timeout'
          ? undefined
          : replies.findLast((each) => status.test(String(each.status)));
      const asked =
        sent &&
        turns.find(
          (turn) => turn.index <= index && turn.input.kind === 'client' && turn.input.client === sent.client,
        );
      if (sent === undefined || asked === undefined || !operations.test(describeInput(asked))) return false;
      const did = `responded to ${describeInput(asked)} with the status ${sent.status}`;
      if (asked.index === index) return { did, focus: { decided: sent.position } };
      // At the condition that let the client go, its field still leads to the line that kept it.
      const [field, line] = [clientField(asked), lineAt(lines, sent.position)];
      const condition = line && conditionsOf(code, lines, line)[0];
      return {
        did,
        ...(field !== undefined && { value: [field] }),
        focus: { computed: (condition ?? line)?.position },
      };
    })(turns, code);
}

/** Finds the first client that got no response: at the end of the leadership, or where the node last looked at it. */
export const waitingClient: Finder = (all, code) => {
  const turns = all.slice(
    Math.max(
      0,
      all.findLastIndex(({ input }) => input.kind === 'start'),
    ),
  );
  // After a timeout, the plumbing responds, and no line of the node runs.
  const served = new Set(
    turns.flatMap(({ replies, lines }) => (lines.length > 0 ? replies.map(({ client }) => client) : [])),
  );
  const asked = turns.find(
    ({ input }) => input.kind === 'client' && input.operation !== 'timeout' && !served.has(input.client),
  );
  if (asked === undefined) return undefined;
  const later = turns.slice(turns.indexOf(asked));
  const deposed = later.find(({ before, after }) => before.role === 'leader' && after.role !== 'leader');
  if (deposed !== undefined)
    return {
      turn: deposed,
      did: `stepped down, and did not respond to ${describeInput(asked)}`,
      focus: { lacks: calls.refuse },
    };
  const [field = '', did] = [clientField(asked), `got ${describeInput(asked)}, and did not respond`];
  const lookedAt = last(({ lines }) => {
    const position = lines.findLastIndex(
      (line, at) =>
        membersIn(code.statement(line)).includes(field) &&
        !isInAccessor(code, lines, { ...line, position: at }),
    );
    return position >= 0 && { did, value: [field], focus: { computed: position } };
  });
  return (
    lookedAt(later.slice(1, laterTurnsMax), code) ?? { turn: asked, did, focus: { lacks: calls.respond } }
  );
};

/** Finds the event that should have put off the last election. The timer is the number that the tick has compared. */
export const earlyElection: Finder = (turns, code) => {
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

export const newConfiguration: Finder = last(
  (turn, code) =>
    turn.before.configIndex !== turn.after.configIndex &&
    turn.after.role === 'leader' && {
      did: `appended the configuration at index ${turn.after.configIndex}`,
      focus: { decided: writeTo(turn, code.behindStatus('lastLogIndex'))?.position },
    },
);
export const recovery: Finder = last(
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
export const sentSnapshot: Finder = last(({ sent }) => {
  const message = sent.find(({ type }) => type === 'InstallSnapshot');
  return message && { did: `sent InstallSnapshot to ${message.peer}`, focus: { computed: message.position } };
});
export const application: Finder = last((turn, code) => {
  const write = writeTo(turn, code.behindStatus('appliedHash'));
  return (
    write && { did: `applied a command after ${describeInput(turn)}`, focus: { decided: write.position } }
  );
});
export const changeRequest: Finder = last(
  ({ input, replies }) =>
    input.kind === 'client' &&
    input.operation === 'change' && {
      did: `${replies.length > 0 ? 'responded to' : 'accepted'} a change of the members`,
      focus: { decided: replies[0]?.position },
    },
);

/** Finds a node that has applied entries, but has never taken a snapshot. */
export const noCompaction: Finder = (turns, code) => {
  const { snapshotIndex, appliedIndex = 0 } = turns.at(-1)?.after ?? {};
  const suspect = snapshotIndex === 0 && appliedIndex > 0 ? tick('snapshotIndex')(turns, code) : undefined;
  return suspect && { ...suspect, did: `had applied ${appliedIndex} entries, and took no snapshot` };
};

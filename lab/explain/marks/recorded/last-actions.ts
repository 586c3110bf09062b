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

/** @param transitions those of one node, up to the failure */
export type Finder = (transitions: readonly RecordedTransition[], code: Code) => Suspect | undefined;

const laterTransitionsMax = 50;

function last(
  describe: (transition: RecordedTransition, code: Code) => Omit<Suspect, 'transition'> | false | undefined,
): Finder {
  return (transitions, code) => {
    for (const transition of transitions.toReversed()) {
      const found = describe(transition, code);
      if (found !== undefined && found !== false) return { transition, ...found };
    }
    return undefined;
  };
}

export function latestOf(...finders: readonly Finder[]): Finder {
  return (transitions, code) =>
    finders
      .flatMap((find) => find(transitions, code) ?? [])
      .toSorted((a, b) => b.transition.index - a.transition.index)[0];
}

export function changed(
  key: 'role' | 'term' | 'commitIndex' | 'lastLogIndex' | 'snapshotIndex',
  test: (transition: RecordedTransition) => boolean = () => true,
): Finder {
  return last(
    (transition, code) =>
      transition.input.kind !== 'start' &&
      transition.before[key] !== transition.after[key] &&
      test(transition) && {
        did: `changed its ${key} from ${transition.before[key]} to ${transition.after[key]}, after ${describeInput(transition)}`,
        focus: {
          decided: transition.writes.findLast(({ path: [name = ''] }) =>
            code.behindStatus(key).includes(name),
          )?.position,
        },
      },
  );
}

export function handled(test: (transition: RecordedTransition) => boolean): Finder {
  return last((transition) => {
    if (transition.request === undefined || !test(transition)) return undefined;
    const verdict = transition.response?.voteGranted ?? transition.response?.success;
    const verb = verdict === undefined ? 'handled' : verdict ? 'accepted' : 'rejected';
    return {
      did: `${verb} ${describeInput(transition)}`,
      focus: { decided: (voteIn(transition) ?? transition.response)?.position },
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
export const laggingFollower: Finder = (transitions, code) => {
  const byPeer = [
    ...Map.groupBy(
      transitions.filter(({ received }) => received?.to && received.to.type !== 'RequestVote'),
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
      (transition) =>
        transition.received &&
        test(transition.received) && {
          did: `handled ${describeInput(transition)}`,
          focus: { lacks: calls.send },
        },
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

export const keptLeading: Finder = (transitions, code) =>
  tick(becomes('follower'))(
    transitions.filter(({ after, sent }) => after.role === 'leader' && sent.length === 0),
    code,
  );
export const election: Finder = (transitions, code) => request(transitions.filter(campaigns), code);

export function reply(operations: RegExp, status = /./): Finder {
  return (transitions, code) =>
    last(({ replies, index, input, lines }) => {
      const sent =
        input.kind === 'client' && input.operation === 'timeout'
          ? undefined
          : replies.findLast((each) => status.test(String(each.status)));
      const asked =
        sent &&
        transitions.find(
          (transition) =>
            transition.index <= index &&
            transition.input.kind === 'client' &&
            transition.input.client === sent.client,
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
    })(transitions, code);
}

/** Finds the first client that got no response: at the end of the leadership, or where the node last looked at it. */
export const waitingClient: Finder = (all, code) => {
  const transitions = all.slice(
    Math.max(
      0,
      all.findLastIndex(({ input }) => input.kind === 'start'),
    ),
  );
  // After a timeout, the plumbing responds, and no line of the node runs.
  const served = new Set(
    transitions.flatMap(({ replies, lines }) =>
      lines.length > 0 ? replies.map(({ client }) => client) : [],
    ),
  );
  const asked = transitions.find(
    ({ input }) => input.kind === 'client' && input.operation !== 'timeout' && !served.has(input.client),
  );
  if (asked === undefined) return undefined;
  const later = transitions.slice(transitions.indexOf(asked));
  const deposed = later.find(({ before, after }) => before.role === 'leader' && after.role !== 'leader');
  if (deposed !== undefined)
    return {
      transition: deposed,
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
    lookedAt(later.slice(1, laterTransitionsMax), code) ?? {
      transition: asked,
      did,
      focus: { lacks: calls.respond },
    }
  );
};

/** Finds the event that should have put off the last election. The timer is the number that the tick has compared. */
export const earlyElection: Finder = (transitions, code) => {
  const transition = transitions.findLast((each) => campaigns(each) || each.response?.voteGranted === true);
  const sent =
    transition && campaigns(transition) ? lineAt(transition.lines, transition.sent[0]?.position) : undefined;
  if (transition === undefined || sent === undefined) return undefined;
  const earlier = transitions.slice(0, transitions.indexOf(transition));
  const fields = fieldsAfter(earlier.flatMap(({ writes }) => writes));
  const timer = namesBehind(code, transition.lines, decidingLine(code, transition.lines, sent)).filter(
    (name) => typeof fields[name] === 'number' && !Number.isInteger(fields[name]),
  );
  const reset = earlier.findLast(
    (each) =>
      campaigns(each) ||
      each.response?.voteGranted === true ||
      (each.before.role === 'leader' && each.after.role !== 'leader') ||
      (each.request?.type !== 'RequestVote' && each.request?.term === each.after.term),
  );
  if (reset === undefined || timer.length === 0 || writeTo(reset, timer)) return request([transition], code);
  return {
    transition: reset,
    did: `left ${timer.join(' and ')} unchanged after ${describeInput(reset)}, and later started an election`,
    focus: { lacks: timer },
  };
};

export const newConfiguration: Finder = last(
  (transition, code) =>
    transition.before.configIndex !== transition.after.configIndex &&
    transition.after.role === 'leader' && {
      did: `appended the configuration at index ${transition.after.configIndex}`,
      focus: { decided: writeTo(transition, code.behindStatus('lastLogIndex'))?.position },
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
export const application: Finder = last((transition, code) => {
  const write = writeTo(transition, code.behindStatus('appliedHash'));
  return (
    write && {
      did: `applied a command after ${describeInput(transition)}`,
      focus: { decided: write.position },
    }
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
export const noCompaction: Finder = (transitions, code) => {
  const { snapshotIndex, appliedIndex = 0 } = transitions.at(-1)?.after ?? {};
  const suspect =
    snapshotIndex === 0 && appliedIndex > 0 ? tick('snapshotIndex')(transitions, code) : undefined;
  return suspect && { ...suspect, did: `had applied ${appliedIndex} entries, and took no snapshot` };
};

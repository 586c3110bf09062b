/** Describes a node's events in the terms of Raft. It reads only messages and `GET /status`, and no field's name. */
import type {
  Caused,
  FieldPath,
  Fields,
  Output,
  RecordedEvent,
  Recording,
  Write,
} from '../../../formats/recording/recording.ts';

/** What the node claims. Any value may be missing or wrong. */
export interface ClaimedStatus {
  readonly role?: string;
  readonly term?: number;
  readonly leader?: string | null;
  readonly lastLogIndex?: number;
  readonly commitIndex?: number;
  readonly appliedIndex?: number;
  readonly snapshotIndex?: number;
  readonly configIndex?: number;
  readonly voters?: readonly string[];
}

/** A request or a response, which may be malformed too. */
export interface Message {
  readonly peer: string;
  readonly type?: string;
  readonly term?: number;
  readonly preVote?: boolean;
  readonly voteGranted?: boolean;
  readonly success?: boolean;
  readonly lastLogIndex?: number;
  readonly lastLogTerm?: number;
  readonly prevLogIndex?: number;
  readonly prevLogTerm?: number;
  readonly entries?: readonly ({ readonly term?: number } | null)[];
  readonly leaderCommit?: number;
  readonly lastIncludedIndex?: number;
  readonly done?: boolean;
  readonly nextOffset?: number;
}

export interface RecordedTransition extends RecordedEvent {
  /** The position in the recording. */
  readonly index: number;
  readonly before: ClaimedStatus;
  readonly after: ClaimedStatus;
  /** A peer's request, and the node's response to it. */
  readonly request: Message | undefined;
  readonly response: (Message & Caused) | undefined;
  /** A peer's response, and the node's request to which it belongs. */
  readonly received: (Message & { readonly to: Message | undefined }) | undefined;
  readonly sent: readonly (Message & Caused)[];
  readonly replies: readonly Extract<Output, { kind: 'reply' }>[];
}

/** The line at a position in an event of the recording. */
export interface LineInEvent {
  readonly event: number;
  readonly position: number;
}

/** A transition that may explain the failure. */
export interface Suspect {
  readonly transition: RecordedTransition;
  /** What the recording shows, as a predicate whose subject is the node. */
  readonly did: string;
  /** The value that went wrong, if that is known. */
  readonly value?: FieldPath;
  /** The lines through which that value has passed, where no field or message links them to the transition. */
  readonly origins?: readonly LineInEvent[];
  readonly focus:
    /** The node should not have run the line at this position, or else the last one of its handler. */
    | { readonly decided: number | undefined }
    /** The line at this position has produced a wrong value. */
    | { readonly computed: number | undefined }
    /** The node has not changed a value of its status or a field, or has not run code that matches. */
    | { readonly lacks: keyof ClaimedStatus | readonly string[] | RegExp };
}

export function transitionsOf({ events }: Recording, node: string): RecordedTransition[] {
  const requests = new Map<unknown, Message>();
  let after: ClaimedStatus = {};
  return events.flatMap((event, index): RecordedTransition[] => {
    if (event.node !== node) return [];
    const { input, outputs } = event;
    const before = after;
    after =
      event.status === undefined
        ? before
        : {
            ...scalarsOf(event.status),
            ...(Array.isArray(event.status.voters) && { voters: event.status.voters }),
          };
    const messages = (kind: 'request' | 'response') =>
      outputs.flatMap((output) => (output.kind === kind ? flatten(output) : []));
    const sent = messages('request');
    for (const message of sent) requests.set(message.id, message);
    return [
      {
        ...{ ...event, index, before, after, sent },
        request: input.kind === 'request' ? flatten(input) : undefined,
        response: messages('response')[0],
        received:
          input.kind === 'response' ? { ...flatten(input), to: requests.get(input.message.re) } : undefined,
        replies: outputs.filter((output) => output.kind === 'reply'),
      },
    ];
  });
}

function flatten({
  message,
  peer,
  position,
}: Caused & { peer: string; message: Fields }): Message & Caused & { id?: unknown } {
  return {
    ...scalarsOf(message),
    peer,
    position,
    entries: Array.isArray(message.entries) ? message.entries : [],
  };
}

/** Leaves out the objects and long texts, which cannot safely be compared or quoted. */
function scalarsOf(fields: Fields): Fields {
  const isPlain = (value: unknown): boolean =>
    typeof value === 'string' ? /^\P{Cc}{0,40}$/u.test(value) : typeof value !== 'object' || value === null;
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => isPlain(value)));
}

/** Returns the index up to which a request fills its receiver's log. */
export function endOf({ lastIncludedIndex, prevLogIndex = 0, entries = [] }: Message): number {
  return lastIncludedIndex ?? prevLogIndex + entries.length;
}

export function describeInput({ input, request, received }: RecordedTransition): string {
  if (request !== undefined) return `${request.type} of term ${request.term} from ${request.peer}`;
  if (received !== undefined) return `a response of term ${received.term} from ${received.peer}`;
  return input.kind === 'client' ? `a ${input.operation}` : input.kind === 'start' ? 'its start' : 'a tick';
}

export const campaigns = ({ sent }: RecordedTransition): boolean =>
  sent.some(({ type, preVote }) => type === 'RequestVote' && preVote !== true);

/** Matches calls of the plumbing. */
export const calls = {
  send: /\bsend\(/,
  respond: /\.respond\(/,
  refuse: /\.(?:maybe|not_?leader|reject)\(/i,
  save: /\.append\(\{/,
};

/** Matches the assignment of a role, as a string or as a constant. */
export const becomes = (role: string): RegExp =>
  new RegExp(`\\w ?= ?(?:["']|[A-Z]\\w*\\.)?(?:${role}["']|${role.toUpperCase()})`);

/** Returns the field in which the node has kept the client that began a transition. */
export function clientField({ writes }: RecordedTransition): string | undefined {
  return writes.find(({ value = null }) => /\{"\$":"(?:Client|function)"\}/.test(JSON.stringify(value)))
    ?.path[0];
}

export function writeTo({ writes }: RecordedTransition, names: readonly string[]): Write | undefined {
  return writes.find(({ path }) => names.includes(path[0] ?? ''));
}

/** The vote is the field that gets the name of a candidate when the node grants its request. */
export function voteIn({ request, response, writes }: RecordedTransition): Write | undefined {
  return response?.voteGranted === true ? writes.find(({ value }) => value === request?.peer) : undefined;
}

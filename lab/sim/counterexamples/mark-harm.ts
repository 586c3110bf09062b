/** Marks the line at which to start reading a counterexample: the cause of its harm, or else where that shows. */
import type { Caused, Mark, RecordedEvent, Recording } from '../../formats/recording/recording.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import type { Harm } from '../clocked/harm.ts';
import type { Deadlock, SourceTrace } from '../../formats/recording/program-run.ts';
import { aliasedRequest } from '../../explain/marks/aliased-request.ts';
import { firstMisstep } from '../../explain/marks/missteps/first-misstep.ts';
import { recordedSources } from '../../explain/marks/source-lines.ts';
import { locationOf } from '../../explain/marks/action.ts';

type Found = { readonly event: RecordedEvent | undefined } & Pick<Mark, 'at' | 'position'>;

/** @param trace that of a Raft alone. Below a service, its commands and deliveries are not the lab's. */
export function markHarm(
  recording: Recording,
  harm: Harm,
  deadlock: Deadlock | undefined,
  trace?: SourceTrace,
): Mark | undefined {
  const { events } = recording;
  const aliased =
    harm.kind === 'two-leaders' || harm.kind === 'no-progress' ? undefined : aliasedRequest(recording);
  // A panic is easy to fix from its own line.
  if (aliased !== undefined && harm.at === undefined) return aliased;
  const misstep = deadlock === undefined ? trace && firstMisstep(recording, trace, harm.kind) : undefined;
  if (misstep !== undefined) return misstep;
  const { node, atNs = Infinity } = deadlock ?? harm.witness ?? {};
  const own = events.filter((each) => (node ?? each.node) === each.node && each.atNs <= atNs);
  const started = own.findLastIndex(({ input }) => input.kind === 'start');
  const life = own.slice(Math.max(0, started)).filter(({ input }) => input.kind !== 'stop');
  const { event, at, position }: Found = deadlock
    ? { event: life.at(-1), at: deadlock.lockedAt }
    : finders[harm.kind](life, harm.witness ?? {});
  // A poll has shown the harm, so it was there after the node's last change.
  const marked = event ?? life.findLast(({ writes }) => writes.length > 0) ?? life.at(-1);
  if (marked === undefined) return undefined;
  // A crash and a deadlock are located by their stacks.
  const isLocated = at !== undefined || deadlock !== undefined || harm.kind === 'crash';
  const line = isLocated ? { at, position } : likeliestLine(marked, harm);
  return { event: events.indexOf(marked), at: line?.at, position: line?.position, values: [] };
}

const fieldsOfHarm: Readonly<Partial<Record<Harm['kind'], RegExp>>> = {
  'two-leaders': /role|state|status|is_?leader/i,
  'different-commands': /applied|commit/i,
};

/** Prefers the write that completes the harm, then what the event sent or changed, and then its last line. */
function likeliestLine({ writes, outputs, lines }: RecordedEvent, { kind }: Harm): Caused | undefined {
  const related = writes.filter(({ path }) => fieldsOfHarm[kind]?.test(path.at(-1) ?? '') === true);
  const last = lines.slice(-1).map(({ file, line }) => ({ at: { file, line } }));
  return [...related, ...outputs, ...writes, ...last].find(({ at }) => at !== undefined);
}

/** Quotes the line at which the viewer opens. It is only a suggestion, so it must not group or decide findings. */
export function markedLine(recording: Recording | undefined): SourceLocation | undefined {
  const { mark, events = [], sources = [] } = recording ?? {};
  const event = mark && events[mark.event];
  if (mark?.at === undefined || event === undefined) return undefined;
  const files = recordedSources(sources);
  const location = locationOf({ at: mark.at, atNs: event.atNs, did: 'ran this line' }, event.node, files);
  return { ...location, action: mark.reason ?? location.action };
}

type Finder = (life: readonly RecordedEvent[], witness: NonNullable<Harm['witness']>) => Found;

function lastOutput(
  life: readonly RecordedEvent[],
  matches: (output: RecordedEvent['outputs'][number]) => boolean,
): Found {
  const event = life.findLast(({ outputs }) => outputs.some(matches));
  return { event, ...event?.outputs.findLast(matches) };
}

const replyToRead: Finder = (life, { key }) => {
  const read = life
    .map(({ input }) => input)
    .filter((input) => input.kind === 'client')
    .findLast(({ operation, details }) => operation === 'read' && details.key === key);
  return lastOutput(life, (output) => output.kind === 'reply' && output.client === read?.client);
};

const finders: Readonly<Record<Harm['kind'], Finder>> = {
  crash(life) {
    const event = life.find(({ exception }) => exception !== undefined);
    return { event, ...event?.exception };
  },
  'two-leaders': (life, { term }) => ({
    event: life.find(
      ({ status, outputs }) =>
        (status?.role === 'leader' && status.term === term) ||
        outputs.some(
          (each) =>
            each.kind === 'request' && each.message.type === 'AppendEntries' && each.message.term === term,
        ),
    ),
  }),
  'different-commands'(life, witness) {
    const { index, hash } = witness;
    if (index === undefined) return replyToRead(life, witness);
    // A starter keeps the hash of its state machine among its fields.
    const event = life.find(
      ({ status, writes }) =>
        Number(status?.appliedIndex) >= index || writes.some(({ value }) => value === hash),
    );
    return event === undefined ? lastOutput(life, ({ kind }) => kind === 'apply') : { event };
  },
  'lost-write': replyToRead,
  'stale-read': replyToRead,
  'not-linearizable': (life) => lastOutput(life, ({ kind }) => kind === 'reply'),
  'needless-maybe': (life) => lastOutput(life, ({ kind }) => kind === 'reply'),
  'too-large': (life) => ({ event: life.findLast(({ input }) => 'peer' in input) }),
  'no-progress': (life) => ({ event: life.findLast(({ input }) => 'peer' in input) }),
};

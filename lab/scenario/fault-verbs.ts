/** The lines of a scenario that inject a fault. Each reads the rest of its line. */
import { parseJson } from '../support/parse-json.ts';
import { faultKinds, faultSchema, messageEffectSchema, type Fault } from './fault.ts';
import { LineError, type Line } from './line.ts';

type Verb = (line: Line) => Record<string, unknown>;

const onNodes =
  (kind: Fault['kind'], fields = {}): Verb =>
  (line) => ({ kind, target: line.nodes(), ...fields });

const request =
  (kind: 'membership' | 'transfer', fields: Record<string, unknown> = {}): Verb =>
  (line) => ({
    kind,
    target: line.nodes(['keep-running', 'once']),
    ...fields,
    ...(fields.change === 'remove' && line.has('keep-running') && { keepsRunning: true }),
    ...(line.has('once') && { once: true }),
  });

function cutOf(line: Line, usual = 'black-hole'): string {
  return line.has('by') ? line.oneOf(['close', 'black-hole', 'hold']) : usual;
}

/** Reads `-> NODES`. A fault's target cannot be all nodes if it needs another side. */
function directed(from: string, line: Line): Record<string, string> {
  line.oneOf(['->']);
  const to = line.nodes();
  if (from === 'all') return { target: to, direction: 'inbound' };
  return { target: from, direction: 'outbound', ...(to !== 'all' && { others: to }) };
}

const fromAndTo: Verb = (line) => ({
  target: line.has('from') ? line.nodes() : 'all',
  ...(line.has('to') && { others: line.nodes() }),
});

/** The most that the fault's schema allows. It stands for all messages in a line without a number. */
const messagesMax = 1_000;

const onMessages =
  (how: string): Verb =>
  (line) => {
    const upTo = line.startsWithNumber ? line.count(messagesMax) : messagesMax;
    const of = line.oneOf(messageEffectSchema.shape.of.options);
    return {
      kind: 'message',
      how,
      upTo,
      of,
      ...(line.has('entries') && { entries: true }),
      ...(line.has('responses') && { answer: true }),
      ...fromAndTo(line),
    };
  };

const hold: Verb = (line) => {
  const which = line.accept('connection', 'connections');
  if (which === undefined) return onMessages('hold')(line);
  const fields = {
    kind: 'held-connection',
    ...(which === 'connections' && { all: true }),
    ...fromAndTo(line),
  };
  if (!line.has('by')) return fields;
  line.oneOf(['reset']);
  return { ...fields, resets: true };
};

const anyFault: Verb = (line) => {
  const fields: Record<string, unknown> = {
    kind: line.oneOf(faultKinds, 'a kind of fault (docs/reference/plan.md)'),
    target: line.nodes(),
  };
  while (line.peek(1) === '=') {
    const name = line.text('a field');
    line.oneOf(['=']);
    const value = name === 'others' ? line.nodes() : line.text(`the value of ${name}`);
    fields[name] = parseJson(value) ?? value;
  }
  return fields;
};

const verbs = {
  kill: onNodes('kill'),
  stop: onNodes('kill', { graceful: true }),
  wipe: onNodes('corrupt', { how: 'wipe' }),
  corrupt(line) {
    const target = line.nodes();
    line.oneOf(['by']);
    return { kind: 'corrupt', target, how: line.oneOf(['flip', 'truncate']) };
  },
  'maintenance-kill': onNodes('maintenance-kill'),
  pause: onNodes('pause'),
  'power-cut': onNodes('power-cut'),
  'stall-disk': onNodes('stalled-disk'),
  snapshot: onNodes('snapshot'),
  transfer: request('transfer'),
  add: request('membership', { change: 'add' }),
  'add-learner': request('membership', { change: 'add', learner: true }),
  promote: request('membership', { change: 'add' }),
  demote: request('membership', { change: 'demote' }),
  remove: request('membership', { change: 'remove' }),
  'stop-clients': () => ({ kind: 'rest', target: 'all' }),
  'fall-behind': (line) => ({ kind: 'fall-behind', target: line.nodes(), cut: cutOf(line, 'close') }),
  isolate: (line) => ({
    kind: 'partition',
    shape: 'isolate',
    target: line.nodes(),
    ...(line.has('from') && { others: line.nodes() }),
    cut: cutOf(line),
  }),
  cut: (line) => ({ kind: 'partition', shape: 'one-way', ...directed(line.nodes(), line), cut: cutOf(line) }),
  delay(line) {
    const target = line.nodes();
    const ends = line.peek() === '->' ? directed(target, line) : { target };
    line.oneOf(['by']);
    return { kind: 'latency', ...ends, latencyMs: line.durationMs(), jitterMs: 0 };
  },
  drop: onMessages('lose'),
  hold,
  repeat: onMessages('repeat'),
  inject: anyFault,
} satisfies Record<string, Verb>;

export type FaultVerb = keyof typeof verbs;
export const faultVerbs = Object.keys(verbs) as FaultVerb[];

export function readFault(verb: FaultVerb, line: Line): Fault {
  const read = faultSchema.safeParse(verbs[verb](line));
  if (!read.success) {
    const [issue] = read.error.issues;
    throw new LineError(`${[...(issue?.path ?? []), issue?.message].join(': ')} (docs/reference/plan.md)`);
  }
  if (read.data.kind === 'quiet') throw new LineError('use "quiet majority" or "quiet all"');
  if (read.data.kind === 'membership' && verb === 'inject')
    throw new LineError('use add, add-learner, promote, demote or remove');
  return read.data;
}

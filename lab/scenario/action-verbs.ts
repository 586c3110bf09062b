/** The lines of a scenario that inject no fault. Each reads the rest of its line. */
import { eventNames } from './event-names.ts';
import { keywords, LineError, type Line } from './line.ts';
import { isNumberedNode } from './node-ids.ts';
import {
  clusterStates,
  goals,
  nodeStates,
  roleNames,
  selectors,
  type Action,
  type ActionOf,
  type Nodes,
  type Interference,
  clerkMethods,
  stallPoints,
} from './scenario.ts';

const roundTripsMax = 100;
const chunksMax = 10_000;
const nodeEvents = [...nodeStates, ...eventNames, 'prints'] as const;

function wait(line: Line): Action {
  // `progress` may also be a name, which an event then follows.
  if (line.peek(1) === undefined && line.has('progress')) return { kind: 'wait', until: 'progress' };
  const isOfLeader = line.peek() === 'leader' && ![undefined, 'within'].includes(line.peek(1));
  const general = isOfLeader ? undefined : line.accept(...clusterStates, ...eventNames, 'traffic');
  const nodes = general === undefined && { nodes: line.nodes(nodeEvents, ' or an event') };
  const until = general ?? line.oneOf(nodeEvents, `an event (${nodeEvents.join(', ')})`);
  return {
    kind: 'wait',
    until,
    ...nodes,
    ...(until === 'prints' && !line.has('new') && { pattern: patternOf(line) }),
    ...(until === 'traffic' && trafficOf(line)),
    ...(line.has('within') && { withinMs: line.durationMs() }),
  };
}

function trafficOf(line: Line): Partial<ActionOf<'wait'>> {
  const isCounted = line.peek(1) === 'chunks' || line.peek(1) === 'chunk';
  const amount = isCounted
    ? { chunks: line.count(chunksMax) }
    : line.startsWithNumber && { bytes: line.bytes() };
  if (isCounted) line.oneOf(['chunks', 'chunk']);
  return {
    ...amount,
    ...(line.has('from') && { nodes: line.nodes() }),
    ...(line.has('to') && { to: line.nodes() }),
  };
}

function patternOf(line: Line): string {
  const what = 'a "text", a /regular expression/ or the word new';
  if (line.peek()?.startsWith('"') === true)
    return line.text(what).replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);
  const [written, source = ''] = line.match(/^\/(.+)\/$/, what);
  try {
    return new RegExp(source).source;
  } catch {
    throw new LineError(`${written} is not a valid regular expression`);
  }
}

function keyOf(line: Line): string {
  const [key] = line.match(
    /^(?!\.\.?$|raft-lab-)[\w.-]{1,256}$/,
    'a key of 1 to 256 characters from A-Z a-z 0-9 . _ -',
  );
  return key;
}

const operation =
  (f: 'read' | 'write') =>
  (line: Line, isOptional: boolean): Action => {
    const key = keyOf(line);
    const value = f === 'write' && line.has('=') && { value: line.text('a value') };
    const fields = { f, key, ...value, at: line.has('at') ? line.nodes() : 'leader' };
    if (line.has('within')) return { kind: 'perform', ...fields, withinMs: line.durationMs() };
    return isOptional ? { kind: 'send', count: 1, ...fields } : { kind: 'perform', ...fields };
  };

function send(line: Line): Action {
  const count = line.count(1_000);
  const f = line.oneOf(['reads', 'writes', 'read', 'write'], 'reads or writes').startsWith('read')
    ? 'read'
    : 'write';
  const size = f === 'write' && line.has('of') && { bytes: line.bytes() };
  line.oneOf(['to']);
  return { kind: 'send', f, count, ...size, at: line.nodes() };
}

/** Reads a name for nodes or for a fault. */
export function newName(line: Line): string {
  const [name] = line.match(/^[A-Za-z][\w-]{0,31}$/, 'a name of letters, digits and hyphens');
  const reserved: readonly string[] = [
    ...keywords,
    ...roleNames,
    ...selectors,
    ...clusterStates,
    ...nodeEvents,
    'traffic',
  ];
  if (reserved.includes(name) || isNumberedNode(name))
    throw new LineError(`${name} already has a meaning; choose another name`);
  return name;
}

function bind(line: Line): Action {
  const name = newName(line);
  line.oneOf(['=']);
  const count = line.startsWithNumber ? line.count(15) : undefined;
  const word = line.oneOf(count === undefined ? ['follower', ...selectors] : ['follower', 'followers']);
  return {
    kind: 'let',
    name,
    selector: word === 'follower' ? 'followers' : word,
    ...((word === 'follower' || count !== undefined) && { count: count ?? 1 }),
    ...(line.has('except') && { except: line.nodes() }),
  };
}

function nodeAndPeers(line: Line): { node: Nodes; peers?: Nodes } {
  const node = line.nodes(['with', 'until', 'for']);
  return { node, ...(line.has('with') && { peers: line.nodes(['until', 'for']) }) };
}

function run(line: Line): Action {
  const nodes = nodeAndPeers(line);
  if (line.oneOf(['until', 'for']) === 'until')
    return { kind: 'run-until', ...nodes, goal: line.oneOf(goals) };
  if (line.peek(1)?.startsWith('round') !== true) return { kind: 'run-for', ...nodes, ms: line.durationMs() };
  if (nodes.peers === undefined || nodes.peers === nodes.node)
    throw new LineError('a round trip needs peers; name them after "with"');
  const roundTrips = line.count(roundTripsMax);
  line.oneOf(['round-trips', 'round-trip'], 'round-trips');
  return { kind: 'run-round-trips', ...nodes, roundTrips, ...interferenceOf(line) };
}

function interferenceOf(line: Line): { interference: Interference } | undefined {
  const how = line.accept('hold', 'drop');
  return how && { interference: { how, what: line.oneOf(['requests', 'responses']) } };
}

function stall(line: Line): Action {
  const nodes = line.nodes();
  line.oneOf(['at']);
  const point = line.oneOf([...stallPoints, 'applyCh']);
  return {
    kind: 'stall',
    nodes,
    point,
    ...(point !== 'applyCh' && line.startsWithNumber && { ordinal: line.count(100) }),
  };
}

function call(line: Line): Action {
  const clerk = Number(line.match(/^c([1-9])$/, 'a clerk, such as c1')[1]);
  const f = line.oneOf([...clerkMethods, 'again']);
  const begins = f !== 'again' && { operation: { f, key: keyOf(line) } };
  line.oneOf(['at']);
  return { kind: 'call', clerk, ...begins, node: line.nodes(['hold', 'drop']), ...interferenceOf(line) };
}

const ending =
  (kind: 'heal' | 'restart' | 'resume' | 'start-clients') =>
  (line: Line): Action => ({ kind, ...(line.peek() !== undefined && { nodes: line.nodes() }) });

function end(line: Line): Action {
  const labels = new Set<string>();
  while (line.peek() !== undefined) labels.add(line.text('a label'));
  return { kind: 'end', ...(labels.size > 0 && { labels: [...labels] }) };
}

export const actionVerbs = {
  heal: ending('heal'),
  restart: ending('restart'),
  resume: ending('resume'),
  'start-clients': ending('start-clients'),
  end,
  elect: (line) => ({ kind: 'elect', ...nodeAndPeers(line) }),
  run,
  release: () => ({ kind: 'release' }),
  stall,
  call,
  let: bind,
  write: operation('write'),
  read: operation('read'),
  send,
  wait,
  sleep: (line) => ({ kind: 'sleep', ms: line.durationMs() }),
  'read-back': () => ({ kind: 'read-back' }),
  converge: () => ({ kind: 'converge' }),
  quiet: (line) => ({
    kind: 'quiet',
    target: line.oneOf(['majority', 'all']),
    stableMs: line.has('for') ? line.durationMs() : 1,
  }),
} satisfies Record<string, (line: Line, isOptional: boolean) => Action>;

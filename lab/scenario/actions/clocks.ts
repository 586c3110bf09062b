/** The actions that control the clock and the messages of one node. Only `elect` also runs on a shared clock. */
import { LineError, type Line, type Nodes } from '../line.ts';
import { keyOf } from './operations.ts';

/** Until when `run` can run a node's clock. */
const goals = ['campaigns', 'commits', 'applies', 'catches-up'] as const;

/** Where a goroutine can stall: before `Lock`, after `Unlock`, before `Call`, before a send, and at its start. */
export const stallPoints = ['lock', 'unlock', 'call', 'send', 'go'] as const;

/** A `bad-put` names a version that its key never has, and an `early-put` the one that it has after one more write. */
const clerkMethods = ['get', 'put', 'append', 'bad-put', 'early-put'] as const;
export interface ClerkOperation {
  readonly f: (typeof clerkMethods)[number];
  readonly key: string;
}

/** What happens to the messages of a line instead of their delivery. */
export interface Interference {
  readonly how: 'hold' | 'drop';
  readonly what: 'requests' | 'responses';
}

/** The node's clock runs, and it can reach only its peers. */
export interface OnClock {
  node: Nodes;
  peers?: Nodes;
}

function nodeAndPeers(line: Line): OnClock {
  const node = line.nodes(['with', 'until', 'for']);
  return { node, ...(line.has('with') && { peers: line.nodes(['until', 'for']) }) };
}

/** Makes the node the leader. Without `peers`, any node may vote for it. */
function elect(line: Line): OnClock & { kind: 'elect' } {
  return { kind: 'elect', ...nodeAndPeers(line) };
}

type Run =
  | { kind: 'run-until'; goal: (typeof goals)[number] }
  | { kind: 'run-for'; ms: number }
  | { kind: 'run-round-trips'; roundTrips: number; interference?: Interference };

/** Only bounds the work of one line. A handwritten scenario needs a few. */
const roundTripsMax = 100;

function run(line: Line): OnClock & Run {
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

export interface StallAction {
  kind: 'stall';
  nodes: Nodes;
  point: (typeof stallPoints)[number] | 'applyCh';
  /** Selects one of the places of this kind, in the order in which the next line reaches them. */
  ordinal?: number;
}

function stall(line: Line): StallAction {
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

/** A clerk reaches a node. Without an operation, or if its last one has not returned, it retries that one. */
export interface CallAction {
  kind: 'call';
  clerk: number;
  node: Nodes;
  operation?: ClerkOperation;
  interference?: Interference;
}

function call(line: Line): CallAction {
  const clerk = Number(line.match(/^c([1-9])$/, 'a clerk, such as c1')[1]);
  const f = line.oneOf([...clerkMethods, 'again']);
  const begins = f !== 'again' && { operation: { f, key: keyOf(line) } };
  line.oneOf(['at']);
  return { kind: 'call', clerk, ...begins, node: line.nodes(['hold', 'drop']), ...interferenceOf(line) };
}

/** The node gets late copies of the clerks' earlier requests. */
function resend(line: Line): { kind: 'resend'; node: Nodes } {
  line.oneOf(['to']);
  return { kind: 'resend', node: line.nodes() };
}

/** Only bounds the work of one line. The course's test of sizes has 800. */
const operationsMax = 1_000;

function serve(line: Line): { kind: 'serve'; count: number } {
  const count = line.count(operationsMax);
  line.oneOf(['operations', 'operation'], 'operations');
  return { kind: 'serve', count };
}

function fill(line: Line): { kind: 'fill'; count: number } {
  const count = line.count(operationsMax);
  line.oneOf(['entries', 'entry'], 'entries');
  return { kind: 'fill', count };
}

export const clockVerbs = {
  elect,
  run,
  release: () => ({ kind: 'release' }) as const,
  stall,
  call,
  resend,
  serve,
  fill,
};

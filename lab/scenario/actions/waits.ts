/** The actions that wait: for some time, for an event, or for the cluster to recover. */
import { eventNames } from '../event-names.ts';
import { LineError, type Line, type Nodes } from '../line.ts';

/** What a status shows about a node. */
export const nodeStates = ['leads', 'has-uncommitted', 'has-snapshot', 'catches-up'] as const;
export const clusterStates = [
  'leader',
  'no-leader',
  'two-candidates',
  'changing',
  'done',
  'responses',
] as const;
export const nodeEvents = [...nodeStates, ...eventNames, 'prints'] as const;

const chunksMax = 10_000;

export interface WaitAction {
  kind: 'wait';
  until: (typeof nodeEvents | typeof clusterStates)[number] | 'traffic' | 'progress';
  nodes?: Nodes;
  /** The receivers of traffic. `nodes` are its senders. */
  to?: Nodes;
  /** Without a pattern, `prints` waits for a new kind of line. */
  pattern?: string;
  bytes?: number;
  chunks?: number;
  withinMs?: number;
}

function wait(line: Line): WaitAction {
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

function trafficOf(line: Line): Partial<WaitAction> {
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

/** Ends all faults in a quiet phase. */
function quiet(line: Line): { kind: 'quiet'; target: 'majority' | 'all'; stableMs: number } {
  const target = line.oneOf(['majority', 'all']);
  return { kind: 'quiet', target, stableMs: line.has('for') ? line.durationMs() : 1 };
}

/** With `at`, the clerks of a key-value service reach only that node, as long as it leads. */
function converge(line: Line): { kind: 'converge' } | { kind: 'converge-at'; node: Nodes } {
  return line.has('at') ? { kind: 'converge-at', node: line.nodes() } : { kind: 'converge' };
}

export const waitVerbs = {
  wait,
  sleep: (line: Line) => ({ kind: 'sleep', ms: line.durationMs() }) as const,
  converge,
  quiet,
};

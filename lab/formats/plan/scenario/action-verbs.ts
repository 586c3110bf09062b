/** The lines of a scenario that neither inject nor end a fault. Each reads the rest of its line. */
import { eventNames } from '../plan.ts';
import {
  clusterStates,
  isPattern,
  nodeStates,
  roleNames,
  selectors,
  type ScenarioAction,
} from './actions.ts';
import { keywords, LineError, type Line } from '../../../scenario/line.ts';

const nodeEvents = [...nodeStates, ...eventNames, 'prints'] as const;

function wait(line: Line): ScenarioAction {
  const isOfLeader = line.peek() === 'leader' && ![undefined, 'within'].includes(line.peek(1));
  const general = isOfLeader ? undefined : line.accept(...clusterStates, ...eventNames, 'traffic');
  const nodes = general === undefined && { nodes: line.nodes(nodeEvents) };
  const until = general ?? line.oneOf(nodeEvents, `an event (${nodeEvents.join(', ')})`);
  return {
    kind: 'wait',
    until,
    ...nodes,
    ...(until === 'prints' && { pattern: patternOf(line) }),
    ...(until === 'traffic' && { bytes: line.bytes() }),
    ...(line.has('within') && { withinMs: line.durationMs() }),
  };
}

function patternOf(line: Line): string {
  const what = 'a "text" or a /regular expression/';
  if (line.peek()?.startsWith('"') === true)
    return line.text(what).replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);
  const [written, source = ''] = line.match(/^\/(.+)\/$/, what);
  if (!isPattern(source)) throw new LineError(`${written} is not a valid regular expression`);
  return source;
}

const operation =
  (f: 'read' | 'write') =>
  (line: Line, isOptional: boolean): ScenarioAction => {
    const [key] = line.match(
      /^(?!\.\.?$|raft-lab-)[\w.-]{1,256}$/,
      'a key of 1 to 256 characters from A-Z a-z 0-9 . _ -',
    );
    const value = f === 'write' && line.has('=') && { value: line.text('a value') };
    const fields = { f, key, ...value, at: line.has('at') ? line.nodes() : 'leader' };
    return isOptional ? { kind: 'send', count: 1, ...fields } : { kind: 'perform', ...fields };
  };

function send(line: Line): ScenarioAction {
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
  if (reserved.includes(name) || /^n\d+$/.test(name))
    throw new LineError(`${name} already has a meaning; choose another name`);
  return name;
}

function bind(line: Line): ScenarioAction {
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

export const actionVerbs = {
  let: bind,
  write: operation('write'),
  read: operation('read'),
  send,
  wait,
  sleep: (line) => ({ kind: 'sleep', ms: line.durationMs() }),
  'read-back': () => ({ kind: 'read-back' }),
  converge: () => ({ kind: 'converge' }),
} satisfies Record<string, (line: Line, isOptional: boolean) => ScenarioAction>;

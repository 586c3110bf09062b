/** Reads and writes the lines of a scenario with separate clocks. */
import { numberedNodes, votersMax } from '../plan.ts';
import { clockedTimes, goals, type ClockedAction, type ClockedScenario } from './clocked.ts';
import { Line, LineError } from '../../../scenario/line.ts';
import { readLines, scenarioError } from '../../../scenario/read-lines.ts';

const settings = ['clocks', 'nodes', 'seed', 'compact'] as const;
const verbs = [
  'elect',
  'run',
  'send',
  'kill',
  'power-cut',
  'restart',
  'snapshot',
  'release',
  'wait',
  'converge',
] as const;
const countMax = 100;
const runMsMax = 60_000;

/** @throws FileError with every invalid line */
export function readClockedScenario(written: string, file: string): ClockedScenario {
  const actions: ClockedAction[] = [];
  let scenario: ClockedScenario = { nodes: 3, seed: 1, actions };
  readLines(written, file, (text) => {
    const all = numberedNodes(scenario.nodes);
    const line = new Line(text, {
      names: new Map([['all', true]]),
      size: all.length,
      timeoutMs: clockedTimes.electionMs[1],
    });
    if (line.peek() === undefined) return;
    const setting = line.accept(...settings);
    if (setting === undefined) {
      const optional = line.has('try') && { isOptional: true };
      actions.push(...readActions(line, all).map((action) => ({ ...action, ...optional })));
    } else if (actions.length > 0) throw new LineError(`${setting} must come before the first action`);
    else scenario = { ...scenario, ...readSetting(setting, line) };
    line.requireEnd();
  });
  if (actions.length === 0) throw scenarioError(file, 'the scenario has no action');
  return scenario;
}

function readSetting(setting: (typeof settings)[number], line: Line): Partial<ClockedScenario> {
  switch (setting) {
    case 'clocks':
      line.oneOf(['separate']);
      return {};
    case 'nodes':
      return { nodes: line.count(votersMax) };
    case 'seed':
      return { seed: line.count(2 ** 32 - 1) };
    case 'compact':
      line.oneOf(['every']);
      return { compactEvery: line.count(countMax) };
  }
}

function readActions(line: Line, all: readonly string[]): ClockedAction[] {
  const nodes = (before?: readonly string[]): string[] => {
    const named = line.nodes(before).split('+');
    return all.filter((node) => named.includes(node) || named.includes('all'));
  };
  const verb = line.oneOf(verbs, `an action for separate clocks (${verbs.join(', ')})`);
  switch (verb) {
    case 'elect':
    case 'run': {
      const node = line.oneOf(all, `one node (${all.join(', ')})`);
      const peers = line.has('with') ? nodes(['until', 'for']).filter((peer) => peer !== node) : [];
      return [verb === 'elect' ? { kind: verb, node, peers } : readRun(line, node, peers)];
    }
    case 'send': {
      const count = line.count(countMax);
      line.oneOf(['writes', 'write'], 'writes');
      line.oneOf(['to']);
      return nodes().map((node) => ({ kind: verb, node, count }));
    }
    case 'wait':
      line.oneOf(['leader']);
      return [{ kind: 'wait-leader' }];
    case 'release':
    case 'converge':
      return [{ kind: verb }];
    default:
      return nodes().map((node) => ({ kind: verb, node }));
  }
}

function readRun(line: Line, node: string, peers: readonly string[]): ClockedAction {
  if (line.oneOf(['until', 'for']) === 'until')
    return { kind: 'until', node, peers, goal: line.oneOf(goals) };
  if (line.peek(1)?.startsWith('round') !== true) {
    const ms = line.durationMs();
    if (ms > runMsMax) throw new LineError('a clock runs for at most a minute per line');
    return { kind: 'pass-time', node, peers, ms };
  }
  if (peers.length === 0) throw new LineError('a round trip needs peers; name them after "with"');
  const roundTrips = line.count(countMax);
  line.oneOf(['round-trips', 'round-trip'], 'round-trips');
  const how = line.accept('hold', 'drop');
  return {
    kind: 'exchange',
    node,
    peers,
    roundTrips,
    interference: how && { how, what: line.oneOf(['requests', 'responses']) },
  };
}

export function clockedText({ nodes, seed, compactEvery, actions }: ClockedScenario): string {
  const compaction = compactEvery === undefined ? [] : [`compact every ${compactEvery}`];
  const lines = actions.map((action) => `${action.isOptional === true ? 'try ' : ''}${lineOf(action)}`);
  return ['clocks separate', `nodes ${nodes}`, `seed ${seed}`, ...compaction, ...lines, ''].join('\n');
}

export function lineOf(action: ClockedAction): string {
  const peers = 'peers' in action && action.peers.length > 0 ? ` with ${action.peers.join(' ')}` : '';
  const nodes = 'node' in action ? ` ${action.node}${peers}` : '';
  const several = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
  switch (action.kind) {
    case 'until':
      return `run${nodes} until ${action.goal}`;
    case 'exchange': {
      const { roundTrips, interference } = action;
      const rest = interference === undefined ? '' : `, ${interference.how} ${interference.what}`;
      return `run${nodes} for ${several(roundTrips, 'round-trip')}${rest}`;
    }
    case 'pass-time':
      return `run${nodes} for ${action.ms}ms`;
    case 'send':
      return `send ${several(action.count, 'write')} to${nodes}`;
    case 'wait-leader':
      return 'wait leader';
    default:
      return `${action.kind}${nodes}`;
  }
}

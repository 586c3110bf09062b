/** Which actions can run on one shared clock, and which with separate clocks. */
import type { Action, Settings } from './scenario.ts';

const writesMax = 100;

/** Returns why the action cannot run with these clocks and what to do about it, or undefined if it can. */
export function whyUnavailable(action: Action, clocks: Settings['clocks']): string | undefined {
  const needed = clocksFor(action);
  if (needed === 'either' || needed === clocks) return undefined;
  return needed === 'separate'
    ? 'this line controls the clocks and messages of single nodes; begin the file with "clocks separate"'
    : 'this line needs all nodes on one clock; remove it, or the line "clocks separate"';
}

function clocksFor(action: Action): Settings['clocks'] | 'either' {
  switch (action.kind) {
    case 'run-until':
    case 'run-for':
    case 'run-round-trips':
    case 'release':
      return 'separate';
    case 'elect':
      return action.peers === undefined || action.peers === 'all' ? 'either' : 'separate';
    case 'restart':
    case 'converge':
      return 'either';
    case 'inject':
      return ['kill', 'power-cut', 'snapshot'].includes(action.fault.kind) ? 'either' : 'shared';
    case 'send':
      return action.f === 'write' && (action.key ?? action.bytes) === undefined && action.count <= writesMax
        ? 'either'
        : 'shared';
    case 'wait':
      return action.until === 'leader' && action.withinMs === undefined ? 'either' : 'shared';
    default:
      return 'shared';
  }
}

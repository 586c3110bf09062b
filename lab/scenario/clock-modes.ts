/** Which actions can run on one shared clock, and which with separate clocks. */
import type { Action } from './actions/action.ts';
import { nodeStates } from './actions/waits.ts';
import type { Settings } from './scenario.ts';

/** Each write and each tick is simulated, so these two bound the work of one line. */
const writesMax = 100;
const runMsMax = 60_000;

/** Returns why the action cannot run with these clocks and what to do about it, or undefined if it can. */
export function whyUnavailable(action: Action, { clocks, clerks }: Settings): string | undefined {
  const needed = clocksFor(action);
  if (needed === 'either' || needed === clocks)
    return clocks === 'separate' ? (whyOutOfBounds(action) ?? whyWrongClients(action, clerks)) : undefined;
  return needed === 'separate'
    ? 'this line controls the clocks and messages of single nodes; begin the file with "clocks separate"'
    : 'this line needs all nodes on one clock; remove it, or the line "clocks separate"';
}

function whyWrongClients(action: Action, clerks = 0): string | undefined {
  if (['serve', 'fill', 'resend', 'converge-at'].includes(action.kind) && clerks === 0)
    return 'this line needs a clerk; set "clerks 1" before the first action';
  if (action.kind === 'call')
    return action.clerk <= clerks
      ? undefined
      : `there is no such clerk; set "clerks ${action.clerk}" before the first action`;
  const needsLabService =
    ['send', 'perform', 'read-back'].includes(action.kind) ||
    (action.kind === 'inject' && action.fault.kind === 'snapshot') ||
    (action.kind === 'wait' && !['leader', 'no-leader', 'leads'].includes(action.until));
  return clerks > 0 && needsLabService
    ? 'the lab reaches a key-value service only through its clerks; use "call", "converge" or "compact every"'
    : undefined;
}

function whyOutOfBounds(action: Action): string | undefined {
  const ms = action.kind === 'wait' ? action.withinMs : 'ms' in action && action.ms;
  if (Number(ms) > runMsMax) return 'a clock runs for at most a minute per line';
  if (action.kind !== 'send') return undefined;
  return action.bytes === undefined && action.count <= writesMax
    ? undefined
    : `with separate clocks, a line sends at most ${writesMax} requests, and takes no size`;
}

function clocksFor(action: Action): Settings['clocks'] | 'either' {
  switch (action.kind) {
    case 'run-until':
    case 'run-for':
    case 'run-round-trips':
    case 'release':
    case 'stall':
    case 'call':
    case 'resend':
    case 'converge-at':
    case 'serve':
    case 'fill':
      return 'separate';
    case 'elect':
      return action.peers === undefined || action.peers === 'all' ? 'either' : 'separate';
    case 'restart':
    case 'resume':
    case 'heal':
    case 'converge':
    case 'send':
    case 'read-back':
    case 'sleep':
      return 'either';
    case 'perform':
      return action.withinMs === undefined ? 'either' : 'shared';
    case 'let':
      return ['spare', 'sender', 'receiver'].includes(action.selector) ? 'shared' : 'either';
    case 'inject':
      if (action.fault.kind === 'partition')
        return action.fault.shape === 'isolate' && action.fault.others === undefined ? 'either' : 'shared';
      return ['kill', 'power-cut', 'snapshot', 'stalled-disk'].includes(action.fault.kind)
        ? 'either'
        : 'shared';
    case 'wait':
      return [...nodeStates, 'leader', 'no-leader', 'responses'].includes(action.until) ? 'either' : 'shared';
    default:
      return 'shared';
  }
}

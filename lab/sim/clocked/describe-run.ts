/** Tells a run with separate clocks in plain sentences. */
import { listed, nsPerMs, seconds } from '../../check/format.ts';
import type { ActionOf } from '../../scenario/actions/action.ts';
import type { Interference } from '../../scenario/actions/clocks.ts';
import type { ClockedRun, PerformedAction } from './run-clocked.ts';
import { backgroundKey, describeCall, describeResult } from './clerks/clerk-call.ts';
import { nameOf } from '../../explain/marks/source-lines.ts';

export function describeRun(run: ClockedRun): string[] {
  const { nodes, clerks, compactEvery } = run.scenario;
  const compaction =
    compactEvery === undefined
      ? ''
      : ` Each takes a snapshot after ${clerks === undefined ? '' : 'about '}every ${compactEvery === 1 ? 'entry' : `${compactEvery} entries`}.`;
  return [
    `${nodes} nodes start. Messages are lost unless a sentence mentions them.${compaction}`,
    ...describedActions(run).map(
      (each) =>
        `${clauseOf(each, delayedBefore(run, each))}${acknowledgements(each)}${stalls(each)}${results(each)}.`,
    ),
  ];
}

/** Returns the actions that get a sentence. A stalled goroutine is described with the line in which it stalls. */
export function describedActions({ scenario, performed }: ClockedRun): PerformedAction[] {
  // A node without goroutines cannot stall, and so has nothing to resume.
  const hasStalled = performed.some(({ action, hasSucceeded }) => action.kind === 'stall' && hasSucceeded);
  return performed.filter(({ action, hasSucceeded }) =>
    action.kind === 'resume'
      ? hasStalled
      : action.kind !== 'stall' ||
        (hasSucceeded && action.point === 'applyCh' && scenario.clerks === undefined),
  );
}

const releases = ({ action }: PerformedAction): boolean =>
  ['release', 'sleep', 'converge', 'converge-at', 'perform', 'read-back'].includes(action.kind);

/** Names the messages that are still delayed when an action begins. */
function delayedBefore({ performed }: ClockedRun, current: PerformedAction): string[] {
  const earlier = performed.slice(0, performed.indexOf(current));
  const names = earlier
    .slice(earlier.findLastIndex(releases) + 1)
    .flatMap(({ action, hasSucceeded, called, nodes }) => {
      const interference = 'interference' in action ? action.interference : undefined;
      if (interference?.how !== 'hold') return [];
      if (action.kind !== 'call') return 'the delayed messages';
      if (called === undefined || !hasSucceeded) return [];
      return interference.what === 'requests'
        ? `the delayed request of ${describeCall(called)} to ${listed(nodes)}`
        : `the delayed response to ${describeCall(called)}`;
    });
  return [...new Set(names)];
}

function arrival(delayed: readonly string[]): string {
  const isPlural = delayed.length > 1 || delayed.includes('the delayed messages');
  return `${listed(delayed)} ${isPlural ? 'arrive' : 'arrives'}`.replace(/^t/, 'T');
}

function stalls({ stalled }: PerformedAction): string {
  const places = stalled.map(
    (place) => `${place.kind === 'unlock' ? 'after the Unlock of' : 'at'} ${nameOf(place)} on ${place.node}`,
  );
  return places.length === 0
    ? ''
    : `; ${places.length === 1 ? 'a goroutine stalls' : 'goroutines stall'} ${listed(places)}`;
}

function results({ returned }: PerformedAction): string {
  return returned
    .filter(({ input }) => input.key !== backgroundKey)
    .map((call) => `; ${describeResult(call)}`)
    .join('');
}

function acknowledgements({ action, acknowledged }: PerformedAction): string {
  if (acknowledged.length === 0 || ['converge', 'perform', 'read-back'].includes(action.kind)) return '';
  return `${'node' in action || action.kind === 'send' ? ', and' : ', and the leader'} applies ${keyList(acknowledged)}`;
}

function keyList(keys: readonly string[]): string {
  return keys.length > 3 ? `${keys[0]} to ${keys.at(-1)}` : listed(keys);
}

function clauseOf(
  { action, hasSucceeded, term, keys, called, resent, ...targets }: PerformedAction,
  delayed: readonly string[],
): string {
  const heals = delayed.length === 0 ? 'The network heals' : `${arrival(delayed)}. The network heals`;
  const node =
    targets.nodes.length > 1 ? `Each of ${listed(targets.nodes)}` : (targets.nodes[0] ?? 'No node');
  const peers = targets.peers.length > 0 ? listed(targets.peers) : 'no other node';
  switch (action.kind) {
    case 'elect':
      return `${node} asks ${peers} for votes${hasSucceeded ? `, and leads term ${term}` : ''}`;
    case 'run-until':
      return action.goal === 'campaigns'
        ? `${node} times out${hasSucceeded ? `, and starts an election in term ${term}` : ''}`
        : `${node} replicates to ${peers}`;
    case 'run-round-trips':
      return describeExchange(action, node, peers);
    case 'run-for':
      return `${node} runs for ${action.ms} ms, connected to ${peers}`;
    case 'send':
      if (action.f === 'read')
        return `${node} gets a read of ${action.key ?? 'the latest acknowledged write'}`;
      return `${node} ${hasSucceeded ? 'gets' : 'rejects'} ${keys.length === 1 ? 'a command' : 'commands'} for ${keyList(keys)}`;
    case 'inject':
      if (action.fault.kind === 'partition')
        return `${node} is cut off from the other nodes, even when the network heals`;
      if (action.fault.kind === 'stalled-disk') return `The disk of ${listed(targets.nodes)} stalls`;
      if (action.fault.kind === 'snapshot') return `${node} takes a snapshot of what it has applied`;
      return `${node} ${action.fault.kind === 'power-cut' ? 'loses power' : 'is killed'}`;
    case 'restart':
      return `${node} restarts`;
    case 'release':
      return arrival(delayed.length === 0 ? ['the delayed messages'] : delayed);
    case 'stall':
      return `${node} stops reading applyCh`;
    case 'resume':
      return `The stalled goroutines${action.nodes === undefined ? '' : ` of ${listed(targets.nodes)}`} go on`;
    case 'heal':
      return `${node} is connected again`;
    case 'call':
      return called !== undefined && hasSucceeded
        ? `${describeCall(called)} is sent to ${node}${describeLoss(action.interference)}`
        : `c${action.clerk} sends nothing to ${node}`;
    case 'serve':
      return `The network heals, and c1 puts and gets one key, in up to ${action.count} operations`;
    case 'fill':
      return `The network heals, and another clerk adds up to ${action.count} entries to the log`;
    case 'sleep':
      return `${heals}, and ${seconds(action.ms * nsPerMs)} ${action.ms === 1_000 ? 'passes' : 'pass'}`;
    case 'resend':
      return resent.length === 0
        ? `No late request reaches ${node}`
        : `${node} gets a late attempt of ${listed(resent.map(describeCall))}, as after a call that had failed`;
    case 'converge-at':
      return `${heals}, but while ${node} leads, the clerks reach no other server`;
    case 'let':
      return `The scenario chooses ${action.name}`;
    case 'perform':
      return `${heals}, and a client ${action.f}s ${action.key}`;
    case 'read-back':
      return `${heals}, and a client reads all keys`;
    case 'converge':
      return `${heals}${keys.length === 0 ? '' : `, and the leader gets ${keyList(keys)}`}`;
    default:
      return 'The network heals';
  }
}

function describeLoss(interference: Interference | undefined): string {
  if (interference === undefined) return '';
  const { what, how } = interference;
  return `, but the ${what === 'requests' ? 'request is' : 'response will be'} ${how === 'hold' ? 'delayed' : 'lost'}`;
}

function describeExchange(
  { roundTrips, interference }: ActionOf<'run-round-trips'>,
  node: string,
  peers: string,
): string {
  const requests = `its next ${roundTrips === 1 ? 'requests' : `${roundTrips} rounds of requests`}`;
  if (interference === undefined) return `${node} reaches ${peers} with ${requests}`;
  const delivery = interference.how === 'hold' ? 'delayed' : 'lost';
  return interference.what === 'requests'
    ? `${node} sends ${requests} to ${peers}, but they are ${delivery}`
    : `${node} reaches ${peers} with ${requests}, but the responses are ${delivery}`;
}

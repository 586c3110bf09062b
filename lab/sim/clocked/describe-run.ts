/** Tells a run with separate clocks in plain sentences. */
import { listed } from '../../check/format.ts';
import type { ActionOf } from '../../scenario/scenario.ts';
import type { ClockedRun, PerformedAction } from './run-clocked.ts';

export function describeRun({ scenario: { nodes, compactEvery }, performed }: ClockedRun): string[] {
  const compaction =
    compactEvery === undefined
      ? ''
      : ` Each takes a snapshot after every ${compactEvery === 1 ? 'entry' : `${compactEvery} entries`}.`;
  return [
    `${nodes} nodes start. Messages are lost unless a sentence mentions them.${compaction}`,
    ...performed.map((each) => `${clauseOf(each)}${acknowledgements(each)}.`),
  ];
}

function acknowledgements({ action, acknowledged }: PerformedAction): string {
  if (acknowledged.length === 0 || ['converge', 'perform', 'read-back'].includes(action.kind)) return '';
  return `${'node' in action || action.kind === 'send' ? ', and' : ', and the leader'} applies ${keyList(acknowledged)}`;
}

function keyList(keys: readonly string[]): string {
  return keys.length > 3 ? `${keys[0]} to ${keys.at(-1)}` : listed(keys);
}

function clauseOf({ action, hasSucceeded, term, keys, ...targets }: PerformedAction): string {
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
      return `${node} ${hasSucceeded ? 'gets' : 'rejects'} ${keys.length === 1 ? 'a command' : 'commands'} for ${keyList(keys)}`;
    case 'inject':
      if (action.fault.kind === 'snapshot') return `${node} takes a snapshot of what it has applied`;
      return `${node} ${action.fault.kind === 'power-cut' ? 'loses power' : 'is killed'}`;
    case 'restart':
      return `${node} restarts`;
    case 'release':
      return 'The delayed messages arrive';
    case 'let':
      return `The scenario chooses ${action.name}`;
    case 'perform':
      return `The network heals, and a client ${action.f}s ${action.key}`;
    case 'read-back':
      return 'The network heals, and a client reads all keys';
    case 'converge':
      return `The network heals${keys.length === 0 ? '' : `, and the leader gets ${keyList(keys)}`}`;
    default:
      return 'The network heals';
  }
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

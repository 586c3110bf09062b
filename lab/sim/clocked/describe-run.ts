/** Tells a run with separate clocks in plain sentences. */
import { listed } from '../../check/format.ts';
import type { ClockedActionOf } from '../../formats/plan/scenario/clocked.ts';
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
  if (acknowledged.length === 0 || action.kind === 'converge') return '';
  return `${action.kind === 'release' ? ', and the leader' : ', and'} applies ${keyList(acknowledged)}`;
}

function keyList(keys: readonly string[]): string {
  return keys.length > 3 ? `${keys[0]} to ${keys.at(-1)}` : listed(keys);
}

function clauseOf({ action, hasSucceeded, term, keys }: PerformedAction): string {
  const peers = 'peers' in action && action.peers.length > 0 ? listed(action.peers) : 'no other node';
  switch (action.kind) {
    case 'elect':
      return `${action.node} asks ${peers} for votes${hasSucceeded ? `, and leads term ${term}` : ''}`;
    case 'until':
      return action.goal === 'campaigns'
        ? `${action.node} times out${hasSucceeded ? `, and starts an election in term ${term}` : ''}`
        : `${action.node} replicates to ${peers}`;
    case 'exchange':
      return describeExchange(action, peers);
    case 'pass-time':
      return `${action.node} runs for ${action.ms} ms, connected to ${peers}`;
    case 'send':
      return `${action.node} ${hasSucceeded ? 'gets' : 'rejects'} ${keys.length === 1 ? 'a command' : 'commands'} for ${keyList(keys)}`;
    case 'kill':
      return `${action.node} is killed`;
    case 'power-cut':
      return `${action.node} loses power`;
    case 'restart':
      return `${action.node} restarts`;
    case 'snapshot':
      return `${action.node} takes a snapshot of what it has applied`;
    case 'release':
      return 'The delayed messages arrive';
    case 'wait-leader':
      return 'The network heals';
    case 'converge':
      return `The network heals${keys.length === 0 ? '' : `, and the leader gets ${keyList(keys)}`}`;
  }
}

function describeExchange(
  { node, roundTrips, interference }: ClockedActionOf<'exchange'>,
  peers: string,
): string {
  const requests = `its next ${roundTrips === 1 ? 'requests' : `${roundTrips} rounds of requests`}`;
  if (interference === undefined) return `${node} reaches ${peers} with ${requests}`;
  const delivery = interference.how === 'hold' ? 'delayed' : 'lost';
  return interference.what === 'requests'
    ? `${node} sends ${requests} to ${peers}, but they are ${delivery}`
    : `${node} reaches ${peers} with ${requests}, but the responses are ${delivery}`;
}

/**
 * Coverage counters. A campaign proves nothing about a kind of event whose counter stays at zero. The names
 * are keys of `raft-lab sim --json`.
 */
export const counterNames = [
  'operationsBegun',
  'operationsAnswered',
  'elections',
  'preVotesRefused',
  'leadersDeposed',
  'truncations',
  'messagesLost',
  'messagesRepeated',
  'messagesOvertaken',
  'messagesHeldAndReleased',
  'messagesToNextLife',
  'staleMessagesIgnored',
  'linksClogged',
  'oneWayCuts',
  'clocksAdrift',
  'crashes',
  'pauses',
  'restarts',
  'wipes',
  'votersWiped',
  'unsyncedWritesLost',
  'restartsWithTornTail',
  'slowFlushes',
  'snapshotsTaken',
  'snapshotInstalls',
  'laterChunks',
  'snapshotInstallsDuringChange',
  'configurationsEntered',
  'jointEntered',
  'jointLeftUnderAnotherLeader',
  'changesDone',
  'changesGivenUp',
  'transfersAsked',
  'transfersDone',
  'transfersDuringChange',
  'leadersRemoved',
  'readsAnswered',
  'forwardsRefused',
] as const;
export type CounterName = (typeof counterNames)[number];
export type Counts = Record<CounterName, number>;

export function zeroCounts(): Counts {
  return Object.fromEntries(counterNames.map((name) => [name, 0])) as Counts;
}

export function addCounts(to: Counts, more: Counts): void {
  for (const name of counterNames) to[name] += more[name];
}

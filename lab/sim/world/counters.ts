/**
 * Coverage counters, one for each kind of event. If a counter stays at zero in all simulated runs, that kind
 * of event was not tested. The names appear as keys in `sim-latest.json`.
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

/** What a history that is not linearizable proves (docs/reference/results.md#harms), worst first. */
export const harmNames = [
  'lost-write',
  'invented-value',
  'repeated-write',
  'rejected-write',
  'contradiction',
  'stale-read',
] as const;

export type HarmName = (typeof harmNames)[number];

export const declareLocalReads =
  'If nodes read their own state by design, declare localReads: all or followers in the adapter. The lab then checks the rest.';

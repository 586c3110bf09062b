import type { Anomaly } from 'porcupine-ts';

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

/** The checker's anomalies in which a value lacks its writer. Each proves a harm by itself. */
export const harmOfAnomaly: Partial<Record<Anomaly, HarmName>> = {
  phantom: 'invented-value',
  'read from the future': 'invented-value',
  'aborted read': 'rejected-write',
};

export const declareLocalReads =
  'If nodes read their own state by design, declare localReads: all or followers in the adapter. The lab then checks the rest.';

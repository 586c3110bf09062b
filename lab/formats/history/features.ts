/** The optional features that a node can list in its status, in addition to serving registers. */
export const features = [
  'idempotency',
  'membership',
  'joint',
  'snapshot',
  'transfer',
  'trace',
  'rpc',
] as const;
export type Feature = (typeof features)[number];

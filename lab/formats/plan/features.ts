/** The optional features that a node can list in `GET /status`. Reads and writes are always required. */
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

/** A node's abilities beyond the registers, by the names in its status. */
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

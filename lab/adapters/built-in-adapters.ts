import type { Adapter } from './adapter.ts';

export const builtInAdapters: Readonly<Record<string, () => Promise<Adapter>>> = {
  etcd: async () => (await import('./etcd.ts')).etcd,
  nats: async () => (await import('./nats/nats.ts')).nats,
};

export const adapterNames = Object.keys(builtInAdapters);

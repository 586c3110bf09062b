/**
 * The built-in adapter without its peer protocol, like the benchmark's other stores. It also omits power cuts, in
 * which the fixed releases can lose data too (docs/evidence/bugs.md).
 */
import { adapterFor, type BasicAdapter } from 'raft-lab';

const { wire: _wire, ...etcd } = await adapterFor('etcd');

export const adapter: BasicAdapter = { ...etcd, acknowledgesUnflushed: true };

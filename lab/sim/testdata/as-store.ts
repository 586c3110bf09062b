import { declaredGuarantees } from '../../adapters/declared-guarantees.ts';
import type { Cluster } from '../../cluster/cluster.ts';

/** Makes a simulated cluster look like a store whose adapter has these fields. */
export function asStore<Given extends Cluster>(
  cluster: Given,
  fields: Parameters<typeof declaredGuarantees>[0] = {},
): Given {
  return Object.assign(cluster, { hasAdapter: true, guarantees: declaredGuarantees(fields) });
}

import { dataKinds } from '@raft-lab/workloads';
import type { Facts } from '../facts/facts.ts';
import { listed } from '../format.ts';

/** Names the unusual data that a store with an adapter did not get. No such store gets `special-keys`. */
export function omittedData({ history, phases }: Facts): string | undefined {
  const tried = history.find((event) => event.f === 'workload-data')?.value;
  if (tried === undefined || !phases.has('final-reads')) return undefined;
  const { accepted, refused } = tried;
  const untried = dataKinds.filter((kind) => !['special-keys', ...accepted, ...refused].includes(kind));
  const parts = [
    ...(refused.length > 0
      ? [`${listed(refused)}, which the healthy store did not return unchanged in time`]
      : []),
    ...(untried.length > 0 ? [`${listed(untried)}, which the lab did not try`] : []),
  ];
  return parts.length === 0
    ? undefined
    : `The workload left out ${parts.join('; and ')} (docs/reference/workloads.md).`;
}

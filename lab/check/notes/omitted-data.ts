import type { Facts } from '../facts/facts.ts';
import { listed } from '../format.ts';

const noValues = 'Unusual values were not tested: a YAML adapter cannot send them';

/** Names the unusual data of the plan that a store with an adapter did not get. No such store gets `special-keys`. */
export function omittedData({ plan, history, phases }: Facts): string | undefined {
  const tried = history.find((event) => event.f === 'workload-data')?.value;
  if (tried === undefined || !phases.has('final-reads')) return undefined;
  const { accepted, refused } = tried;
  const { data = [] } = plan.workload;
  const untried = data.filter((kind) => !['special-keys', ...accepted, ...refused].includes(kind));
  const causes = [
    ...(refused.length > 0 ? [`the healthy store did not return ${listed(refused)} unchanged in time`] : []),
    ...(untried.length > 0 ? [`the faults were due before the lab had tried ${listed(untried)}`] : []),
  ];
  const sentences = [
    ...(data.some((kind) => kind.endsWith('-values')) ? [] : [noValues]),
    ...(causes.length === 0 ? [] : [`Some unusual data was not tested, because ${causes.join(', and ')}`]),
  ];
  return sentences.length === 0 ? undefined : `${sentences.join('. ')} (docs/reference/workloads.md).`;
}

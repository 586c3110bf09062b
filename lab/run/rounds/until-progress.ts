import { demandFor } from '../progress-checks/watch-for-stalls.ts';
import type { RunContext } from '../run-context.ts';
import { missed, stalled, type Miss } from './miss.ts';

/** Performs `wait progress`: a progress check under the faults that are active. */
export async function untilProgress({ progress }: RunContext): Promise<Miss | undefined> {
  switch (await progress.check({ ...demandFor('read'), isRequested: true })) {
    case 'met':
    case 'advice':
      return undefined;
    case 'void':
      return missed('no majority was certain to make progress under these faults');
    case 'stalled':
    case 'open':
      return stalled('the majority made no progress');
  }
}

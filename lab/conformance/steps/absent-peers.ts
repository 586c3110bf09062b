/** Finds steps that name a peer outside the cluster. Such a step does not test what it appears to test. */
import type { NodeId } from '../../formats/history/history.ts';
import { harnessNodes } from '../harness/settings.ts';
import type { ReproducerStep } from './steps.ts';

interface AbsentPeer {
  /** The index of the step. */
  readonly at: number;
  readonly message: string;
  /** True if the missing peer makes the whole step do nothing. If false, the step runs without that peer. */
  readonly voidsStep: boolean;
}

export function absentPeers(voters: number, steps: readonly ReproducerStep[]): readonly AbsentPeer[] {
  const members = new Set(harnessNodes.slice(0, voters));
  return steps.flatMap((step, at) => {
    if (step.do === 'members')
      for (const node of [...step.voters, ...(step.learners ?? [])]) members.add(node);
    const absent = new Set(peersIn(step).filter((peer) => !members.has(peer)));
    return [...absent].map((peer) => ({
      at,
      message: `step ${at + 1}: ${peer} is not one of the ${voters} voters, and no step adds it`,
      voidsStep: step.do === 'ask' || !harnessNodes.includes(peer),
    }));
  });
}

function peersIn(step: ReproducerStep): readonly NodeId[] {
  if ('peer' in step) return [step.peer];
  if (step.do === 'elect') return [step.by, step.against ?? [], step.late ?? []].flat();
  if (step.do === 'connect') return [step.to, step.beats ?? [], step.hears ?? [], step.late ?? []].flat();
  return [];
}

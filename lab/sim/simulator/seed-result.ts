/** Reduces a run of the search to plain data, which a worker thread can send back. */
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import type { SimulatedRun, SimulationRequest, Simulator } from './simulator.ts';
import { seedVerdict, type SeedVerdict } from '../../stages/search/seed-verdict.ts';

export interface SearchTask extends Omit<SimulationRequest, 'signal'>, Pick<Simulator, 'program'> {
  readonly seed: number;
}

export type SeedResult = SeedVerdict & Pick<SimulatedRun, 'digest' | 'blockCounts' | 'work'>;

export function seedResult({ judgement, digest, blockCounts, limit, work = 0 }: SimulatedRun): SeedResult {
  return {
    ...seedVerdict(reportedJudgement(judgement)),
    digest,
    work,
    ...(limit && { hasExceededLimit: true }),
    ...(blockCounts && { blockCounts }),
  };
}

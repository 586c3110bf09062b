import type { Row } from '../results/report/failure-screen.ts';
import { inconclusiveStage, type StageResult } from './result.ts';
import type { SimulationError } from '../sim/simulator/simulation-error.ts';

/** Returns the result of a stage that a simulated node has stopped, for example with an endless loop. */
export function simulationErrorStage(
  name: string,
  { message, problem, location, recording, test }: SimulationError,
): StageResult<undefined> {
  const stage = inconclusiveStage(name, 'node', message);
  const facts: Row[] =
    test === undefined ? [] : [['stopped in', [test.name, test.progress ?? []].flat().join(', ')]];
  return {
    ...stage,
    summary: 'the node cannot run in virtual time',
    screen: { verdict: 'unfinished', headline: problem, location, facts, isSimulationError: true, links: [] },
    recording,
    blocks: true,
  };
}

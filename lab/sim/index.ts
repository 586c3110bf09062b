/** What the simulator offers to the entry points. Each function loads only the modules that it needs. */
import type { SuiteTests } from '../stages/suite.ts';
import type { Simulate } from '../stages/testbed/node-kind.ts';
import type { Simulator } from './simulator/simulator.ts';
import type * as scenarioFiles from './stages/scenario-file-stage.ts';

export type { Simulator };

export const scenarios = async (): Promise<SuiteTests<Simulator>> =>
  (await import('./stages/scenario-suite.ts')).scenarios;

export const simulateReference: Simulate<Simulator> = async (...args) =>
  (await import('./stages/simulate-reference.ts')).simulateReference(...args);

/** Runs a scenario file with separate clocks. */
export const scenarioFileStage: typeof scenarioFiles.scenarioFileStage = async (...args) =>
  (await import('./stages/scenario-file-stage.ts')).scenarioFileStage(...args);

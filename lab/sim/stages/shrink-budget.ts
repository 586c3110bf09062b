import type { SimulatedRun, SimulationRequest, Simulator } from '../simulator/simulator.ts';

/** Runs the candidates of one failure's shrinking, and counts their work. One can cost far more than the failed run. */
export class ShrinkBudget {
  readonly #simulator: Simulator;
  #spent = 0;

  constructor(simulator: Simulator) {
    this.#simulator = simulator;
  }

  readonly isSpent = (): boolean => this.#spent >= (this.#simulator.shrinkWorkMax ?? Infinity);

  async run(request: SimulationRequest): Promise<SimulatedRun> {
    const run = await this.#simulator.run(request);
    this.#spent += run.work ?? 0;
    return run;
  }
}

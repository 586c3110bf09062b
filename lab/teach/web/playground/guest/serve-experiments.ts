/** The worker's side of the playground for a student's node. `RemoteExperiment` is the page's. */
import { messageOf } from '../../../../support/lab-error.ts';
import type { GuestProgram } from '../../../sim/guest/guest.ts';
import { GuestExperiment } from './guest-experiment.ts';
import type { Port, LiveRequest, LiveResponse } from './progress.ts';
import { SimulationError } from '../../../../sim/simulator/simulation-error.ts';

/** @param load turns the code that the page was opened with into a program */
export function serveExperiments(port: Port, load: (code: never) => Promise<GuestProgram>): void {
  let loaded: { readonly program: GuestProgram; readonly passedStep: string | undefined } | undefined;
  let experiment: GuestExperiment | undefined;

  async function respondTo(request: LiveRequest): Promise<LiveResponse> {
    if (request.kind === 'load') {
      loaded = { program: await load(request.code as never), passedStep: request.passedStep };
      return {};
    }
    if (request.kind === 'open' && loaded !== undefined) {
      experiment?.end();
      experiment = new GuestExperiment(loaded.program, loaded.passedStep, request.setup, request.acts);
      await experiment.runTo(0);
    }
    if (experiment === undefined) throw new Error('no experiment is open');
    if (request.kind === 'run') {
      for (const act of request.acts) {
        experiment.do(act);
        // A replay does the same between two actions.
        await experiment.runTo(experiment.nowNs);
      }
      await (request.isStep ? experiment.stepTo(request.untilNs) : experiment.runTo(request.untilNs));
    }
    return { progress: experiment.takeProgress() };
  }

  port.addEventListener('message', (event) => {
    void respondTo((event as { readonly data: LiveRequest }).data)
      .catch((error: unknown): LiveResponse => ({
        error:
          error instanceof SimulationError
            ? { message: error.problem, location: error.location }
            : { message: messageOf(error) },
        isUsable: error instanceof SimulationError,
      }))
      .then((response) => port.postMessage(response));
  });
}

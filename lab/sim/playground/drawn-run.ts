/** A run of the simulator with its clients and faults, by its seed and its wrong node. */
import { mutantNamed } from '../../support/mutants.ts';
import { Moments } from '../moments.ts';
import { simDefaults } from '../sim-plan.ts';
import { simulate, type SimOutcome } from '../sim-run.ts';
import type { Lights } from './experiment.ts';

/** It is simulated up to the first broken law, and then looked at. */
export async function drawnRun(seed: number, mutant?: string) {
  let moments = new Moments([]);
  const outcome = await simulate(
    { ...simDefaults, seed },
    mutant === undefined ? undefined : mutantNamed(mutant),
    (cluster, stop) => {
      moments = new Moments(cluster.nodes);
      cluster.onEvent((event, atNs) => {
        moments.take(event, atNs);
        // The rest is of no interest.
        if (event.kind === 'law-broken') stop();
      });
    },
  );
  const { history, digest, virtualSeconds } = outcome;
  return { moments, history, digest, nowNs: virtualSeconds * 1e9, lights: lightsOf(outcome, moments) };
}

/** A broken law ends the run; else the history tells, and its evidence says when. */
function lightsOf({ finding, judgement, history }: SimOutcome, { marks }: Moments): Lights {
  if (finding === undefined) return { rule: undefined, client: undefined };
  const { evidence } = judgement.properties.find(({ name }) => name === finding.property) ?? {};
  const last = evidence?.[0]?.events.at(-1);
  const lastNs = last === undefined ? undefined : history[last]?.time;
  const light = { atNs: lastNs ?? finding.atSeconds * 1e9, says: finding.message };
  return finding.property === 'linearizable'
    ? { rule: undefined, client: light }
    : { rule: { ...light, atNs: marks[0]?.atNs ?? light.atNs }, client: undefined };
}

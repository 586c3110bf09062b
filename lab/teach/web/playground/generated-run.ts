/**
 * Lets the playground show a randomly generated simulator run, with clients and faults. The seed and the
 * mutant fully determine the run.
 */
import { mutantNamed } from '../../../support/mutants.ts';
import { Moments } from '../../../sim/moments.ts';
import { simDefaults } from '../../../sim/sim-plan.ts';
import { simulate, type SimOutcome } from '../../../sim/sim-run.ts';
import type { Alerts } from './manual-run.ts';

export type GeneratedRun = Awaited<ReturnType<typeof generatedRun>>;

/** Simulates the run up to the first invariant violation, and returns it for read-only playback. */
export async function generatedRun(seed: number, mutant?: string) {
  let moments = new Moments([]);
  const outcome = await simulate(
    { ...simDefaults, seed },
    mutant === undefined ? undefined : mutantNamed(mutant),
    (cluster, stop) => {
      moments = new Moments(cluster.nodes);
      cluster.onEvent((event, atNs) => {
        moments.take(event, atNs);
        if (event.kind === 'violation') stop();
      });
    },
  );
  const { history, digest, virtualSeconds } = outcome;
  return { moments, history, digest, nowNs: virtualSeconds * 1e9, alerts: alertsOf(outcome, moments) };
}

/**
 * Returns the alert that the playground shows if the run failed. For an invariant violation, the alert
 * appears at the time of the violation. For a problem in the client history, the alert appears at the last
 * event of the evidence.
 */
function alertsOf({ finding, judgement, history }: SimOutcome, { marks }: Moments): Alerts {
  if (finding === undefined) return { rule: undefined, client: undefined };
  const { evidence } = judgement.properties.find(({ name }) => name === finding.property) ?? {};
  const last = evidence?.[0]?.events.at(-1);
  const lastNs = last === undefined ? undefined : history[last]?.time;
  const alert = { atNs: lastNs ?? finding.atSeconds * 1e9, message: finding.message };
  return finding.property === 'linearizable'
    ? { rule: undefined, client: alert }
    : { rule: { ...alert, atNs: marks[0]?.atNs ?? alert.atNs }, client: undefined };
}

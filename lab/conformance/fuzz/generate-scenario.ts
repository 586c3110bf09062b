/** Generates a random scenario that fits the node under test. */
import { defaultHarnessSettings } from '../harness/settings.ts';
import type { TestRunner } from '../runner/test-runner.ts';
import type { Scenario } from '../steps/steps.ts';
import { generateSteps } from './generate-steps.ts';

/**
 * Upper bounds for one sequence of steps. The fake leaders can append at most `pairs` writes to each of the
 * keys x and y. The node gets at most `requests` client requests. No generated sequence reaches these bounds.
 */
export const supply = { pairs: 25, requests: 40 };
const snapshotEntries = 8;

export async function generateScenario(
  runner: TestRunner,
  seed: number,
  hasDiskFaults: boolean,
): Promise<Scenario> {
  const profileRequest = { voters: defaultHarnessSettings.voters, wantsSnapshot: false, supply };
  const { features } = await runner.profiles.get(profileRequest);
  const steps = generateSteps(seed, features, hasDiskFaults);
  // Some bugs need an even number of voters.
  if (steps[0]?.do !== 'behind') return { voters: seed % 2 === 0 ? 4 : 5, snapshotEntries, steps };
  // The step `behind` gives the fake peers a snapshot that the lab has recorded from the node. The lab can
  // record a snapshot only in a cluster of five voters. If the recording failed, drop the step.
  const { commands } = await runner.profiles.get({ ...profileRequest, wantsSnapshot: true });
  return { voters: 5, snapshotEntries, steps: commands.snapshot === undefined ? steps.slice(1) : steps };
}

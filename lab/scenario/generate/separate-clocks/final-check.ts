/** The lines that check each server of a key-value service at the end of a run. Its state is hidden until it leads. */
import { numberedNodes } from '../../node-ids.ts';
import { scenarioFrom } from '../../parse-scenario.ts';
import type { Scenario } from '../../scenario.ts';

/** No scenario uses this key. With versions, a write replaces the value, which would hide what a server has got wrong. */
const ownKey = 'v';

export function withFinalCheck(scenario: Scenario): Scenario {
  const { actions, compactEvery, seed = 1 } = scenario;
  const nodes = numberedNodes(scenario.nodes);
  const restarted = nodes[seed % nodes.length] ?? 'n1';
  const lines = [
    ...(actions.some(({ kind }) => kind === 'inject') ? ['heal', 'restart', 'sleep 300ms'] : []),
    // The retry shows whether the clerk's requests may be copied.
    `call c1 append ${ownKey} at n1, drop requests`,
    ...nodes.flatMap(turnOf),
    // By now, each server has saved a snapshot of the state that was just read, so one of them is enough.
    ...(compactEvery === undefined ? [] : [`restart ${restarted}`, ...turnOf(restarted)]),
  ];
  return scenarioFrom(scenario, [...actions.map(({ text }) => text), ...lines.map((line) => `try ${line}`)]);
}

/** The late requests enter the log between a write and its retry, where they can do the most harm. */
function turnOf(node: string): string[] {
  return [
    // A node that lacks the last entry would lose the election.
    'run leader with all for 1 round-trip',
    `elect ${node} with all`,
    `call c1 append ${ownKey} at ${node}, drop responses`,
    `resend to ${node}`,
    `run ${node} with all until commits`,
    `converge at ${node}`,
  ];
}

/** Generates a scenario: reach a state, inject a fault, make the affected node decisive, and read the data back. */
import { titleOf } from '../../scenario/planned-scenario.ts';
import { builtIn, type Abilities, type ScenarioSource } from './source.ts';
import { statesFor, type State, type StateName } from './states.ts';

/**
 * When each fault of `catalogue/faults/` hits the node `a`:
 * - `at-once`: as soon as it is in its state. `partitions/two-majorities` then makes it decisive.
 * - `after-write`: just after it has acknowledged a write, of which it has the only reachable copy.
 * - `before-repair`: while it is still isolated, so that no leader has repaired it.
 */
export const faults = {
  kill: 'at-once',
  'power-cut': 'at-once',
  'write-and-kill': 'after-write',
  'write-and-power-cut': 'after-write',
  'snapshot-and-kill': 'after-write',
  'kill-twice': 'at-once',
  'kill-others': 'at-once',
  'power-cut-all': 'at-once',
  'stalled-disk': 'at-once',
  'full-disk': 'at-once',
  pause: 'at-once',
  disconnect: 'at-once',
  partition: 'at-once',
  'late-messages': 'at-once',
  'one-way': 'at-once',
  'fall-behind': 'at-once',
  transfer: 'at-once',
  'leader-loss': 'before-repair',
} as const;

export type FaultName = keyof typeof faults;

/** A node that is leaving may have stopped, and none but a voter can lead. */
const withoutVoter: readonly FaultName[] = [
  'partition',
  'late-messages',
  'one-way',
  'kill-others',
  'power-cut-all',
];

export function faultsFor({ isBrief, isNoVoter, isIsolated }: State): readonly FaultName[] {
  if (isNoVoter === true) return withoutVoter;
  return (Object.keys(faults) as FaultName[]).filter((name) =>
    faults[name] === 'before-repair' ? isIsolated === true : isBrief !== true || faults[name] === 'at-once',
  );
}

export function combine(
  stateName: StateName,
  faultName: FaultName,
  nodes: number,
  abilities: Abilities,
): ScenarioSource {
  const state: State = statesFor(nodes, abilities)[stateName];
  const reach = builtIn(`states/${stateName}`, {}, state.replace);
  const fault = builtIn(`faults/${faultName}`);
  const decisive = [
    ...(state.hasRequest === true ? ['wait done'] : []),
    'converge',
    ...(state.isNoVoter === true ? ['let a = follower except a'] : []),
    withoutSetup(builtIn('partitions/two-majorities')),
  ];
  const lines = [
    reach.text.replace('\n', `; then ${titleOf(fault)}\n`),
    withoutSetup(fault),
    ...(faults[faultName] === 'at-once' ? decisive : []),
  ];
  return { name: `${stateName}/${faultName}`, text: lines.join('\n'), needs: state.needs ?? [] };
}

/** The first paragraph of such a file chooses `a`, so that it also runs alone. The state takes its place. */
function withoutSetup({ text }: ScenarioSource): string {
  return text.slice(text.indexOf('\n\n') + 2);
}

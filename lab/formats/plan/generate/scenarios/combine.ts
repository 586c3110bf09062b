/** Generates a scenario: reach a state, inject a fault, make the affected node decisive, and read the data back. */
import { leaveLatestWriteWith } from '../../scenario/two-majorities.ts';
import { scenarioSource, type Abilities, type ScenarioSource } from './source.ts';
import { statesFor, type State, type StateName } from './states.ts';

interface StateFault {
  readonly is: string;
  readonly inject: string;
  /** Follows the healing of the network. */
  readonly recover?: string;
  /** Set if the fault hits `a` just after it has acknowledged a write, of which it then has the only reachable copy. The nodes `behind` missed that write. */
  readonly followsWrite?: boolean;
  /** Set if the fault itself makes an isolated `a` decisive, before any leader has repaired it. */
  readonly precedesRepair?: boolean;
}

const kill = { is: 'a kill', inject: 'kill a', recover: 'restart' };
const powerCut = { is: 'a power cut', inject: 'power-cut a', recover: 'restart' };

export const faults = {
  kill,
  'power-cut': powerCut,
  'write-and-kill': { ...kill, is: 'a write and a kill', inject: 'kill a behind', followsWrite: true },
  'write-and-power-cut': {
    ...powerCut,
    is: 'a write and a power cut',
    inject: 'power-cut a behind',
    followsWrite: true,
  },
  'snapshot-and-kill': {
    is: 'a snapshot and a kill',
    inject: 'snapshot a\ntry wait a has-snapshot within 1 timeout\nkill a',
    recover: 'restart',
    followsWrite: true,
  },
  'kill-twice': { is: 'two kills', inject: 'kill a', recover: 'restart\nconverge\nkill a\nrestart' },
  'kill-others': {
    is: 'a kill of the others',
    inject: 'let peers = voters except a\nkill peers',
    recover: 'restart',
  },
  'power-cut-all': { is: 'a power cut of all nodes', inject: 'power-cut all', recover: 'restart' },
  'stalled-disk': {
    is: 'a stalled disk',
    inject: 'stall-disk a as stall',
    recover: 'sleep 1 timeout\npower-cut a\nend stall\nrestart',
  },
  'full-disk': {
    is: 'a full disk',
    inject: 'inject failing-disk a how=full',
    recover: 'try write x\nsleep 1 timeout\nrestart',
  },
  pause: { is: 'a pause', inject: 'pause a', recover: 'sleep 2 timeouts\ntry read x at a\nresume' },
  disconnect: { is: 'closed connections', inject: 'isolate a by close\nsleep 0.1 timeouts' },
  partition: { is: 'a partition', inject: 'isolate a\nsleep 1.5 timeouts' },
  'late-messages': { is: 'late messages', inject: 'cut a -> all by hold\nsleep 2 timeouts' },
  'one-way': { is: 'a one-way partition', inject: 'cut all -> a\nsleep 2 timeouts' },
  'fall-behind': { is: 'a snapshot install', inject: '', recover: 'fall-behind a\nwait a installs-snapshot' },
  transfer: { is: 'a leadership transfer', inject: '', recover: 'write x\ntransfer a' },
  'leader-loss': {
    is: 'an election that needs it',
    inject: 'let away = minority except a\nisolate away\nheal a\nstart-clients\nwrite after\nread-back',
    precedesRepair: true,
  },
} as const satisfies Record<string, StateFault>;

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
    'precedesRepair' in faults[name]
      ? isIsolated === true
      : isBrief !== true || !('followsWrite' in faults[name]),
  );
}

export function combine(
  stateName: StateName,
  faultName: FaultName,
  nodes: number,
  abilities: Abilities,
): ScenarioSource {
  const state: State = statesFor(nodes, abilities)[stateName];
  const {
    is,
    inject,
    recover = '',
    followsWrite = false,
    precedesRepair = false,
  }: StateFault = faults[faultName];
  const node = state.isNoVoter === true ? 'b' : 'a';
  const atOnce = [inject, 'heal', recover, 'start-clients', state.after ?? '', 'converge'];
  // These keys are not those of the state, or a write would cover up what the node has lost.
  const decisive = [
    ...(followsWrite ? ['heal'] : atOnce),
    node === 'a' ? '' : 'let b = follower except a',
    ...leaveLatestWriteWith(node, 'before', 'behind', 'ahead'),
    ...(followsWrite ? [inject, 'heal behind', recover, 'start-clients'] : ['heal behind']),
    'write after',
    'read-back',
  ];
  const lines = [`# a node ${state.is}; then ${is}`, state.reach, ...(precedesRepair ? [inject] : decisive)];
  return scenarioSource(`${stateName}/${faultName}`, lines.join('\n'), { needs: state.needs ?? [] });
}

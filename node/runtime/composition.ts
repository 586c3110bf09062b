/** The replaceable components of a node. A mutant replaces one of them, in a process or in the simulator. */
import { Raft } from '../core/raft.ts';
import type { Rules } from '../core/rules.ts';
import { raftRules } from '../core/rules.ts';
import type { RaftOptions } from '../core/state.ts';
import { Registers } from '../registers/registers.ts';
import { openFileLog } from '../storage/file-log.ts';
import type { OpenStorage } from '../storage/storage.ts';
import { Driver, type Core, type DriverOptions, type StateMachine } from './driver.ts';
import type { AcknowledgeAt, AtDeadline } from './requests.ts';

export interface Composition {
  /** Creates the Raft core. A mutant can return a subclass that intercepts the core's inputs and effects. */
  readonly createRaft: (options: RaftOptions) => Core;
  readonly rules: Rules;
  readonly openStorage: OpenStorage;
  readonly createRegisters: () => StateMachine;
  readonly createDriver: (options: DriverOptions) => Driver;
  readonly acknowledgeAt: AcknowledgeAt;
  readonly atDeadline: AtDeadline;
}

/** The components that a user replaces in the node. Omitted components default to the reference node's. */
export type OwnComposition = Partial<Composition>;

export const referenceComposition: Composition = {
  createRaft: (options) => new Raft(options),
  rules: raftRules,
  openStorage: openFileLog,
  createRegisters: () => new Registers(),
  createDriver: (options) => new Driver(options),
  acknowledgeAt: 'applied',
  atDeadline: 'maybe',
};

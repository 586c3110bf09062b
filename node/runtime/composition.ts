/** The replaceable components of a node. Mutants and variants replace them, in a process or in the simulator. */
import { Raft } from '../core/raft.ts';
import type { Rules } from '../core/rules.ts';
import { raftRules } from '../core/rules.ts';
import type { RaftOptions } from '../core/state.ts';
import { Registers } from '../registers/registers.ts';
import type { Settings } from '../settings.ts';
import { openFileLog } from '../storage/file-log.ts';
import type { OpenStorage } from '../storage/storage.ts';
import { Driver, type Core, type DriverOptions, type StateMachine } from './driver.ts';
import type { Feature } from './node-status.ts';
import type { AcknowledgeAt, AtDeadline } from './requests.ts';

/** The settings that affect how a node behaves towards its peers. */
export type Tuning = Pick<Settings, 'heartbeatMs' | 'electionMs' | 'snapshotEntries' | 'leaseReads'>;

export interface Composition {
  /** Replaces settings from the environment, as an implementation with built-in constants does. */
  readonly tune?: (configured: Tuning) => Tuning;
  /** Features of the contract that the node does not list in its status, because it does not meet them. */
  readonly omittedFeatures?: readonly Feature[];
  /** The shortest time until a leadership transfer gets its response. */
  readonly transferResponseMs?: number;
  /** Creates the Raft core. A mutant can return a subclass that intercepts the core's inputs and effects. */
  readonly createRaft: (options: RaftOptions) => Core;
  readonly rules: Rules;
  readonly openStorage: OpenStorage;
  readonly createRegisters: () => StateMachine;
  readonly createDriver: (options: DriverOptions) => Driver;
  readonly acknowledgeAt: AcknowledgeAt;
  readonly atDeadline: AtDeadline;
}

export const referenceComposition: Composition = {
  createRaft: (options) => new Raft(options),
  rules: raftRules,
  openStorage: openFileLog,
  createRegisters: () => new Registers(),
  createDriver: (options) => new Driver(options),
  acknowledgeAt: 'applied',
  atDeadline: 'maybe',
};

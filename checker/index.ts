/** porcupine-ts checks whether histories are linearizable. This file is the whole public API. */
export { bruteForce } from './brute-force.ts';
export { type RegisterAction, type RegisterValue, type RegisterView } from './blocks/register-view.ts';
export { verifyOrder } from './certificate.ts';
export {
  checkEvents,
  checkEventsVerbose,
  checkOperations,
  checkOperationsVerbose,
  type CheckOptions,
} from './check.ts';
export { checkColumns, type ColumnsOptions } from './columns/check-columns.ts';
export { ColumnsBuilder, toColumns } from './columns/columns-builder.ts';
export type { RegisterColumns } from './columns/register-columns.ts';
export { type CallEvent, type OperationEvent, type ReturnEvent, toOperations } from './events.ts';
export { parseEtcd, type Recording } from './formats/etcd.ts';
export { eventsOf, type HistoryEvent, pairEvents, type RecordedCall } from './formats/event.ts';
export { formatEdn, formatJsonLines } from './formats/format.ts';
export { parseEdn, parseJsonLines } from './formats/parse.ts';
export type { Model, ModelState } from './model.ts';
export {
  casRegister,
  type CasInput,
  type CasRegisterInput,
  type ReadInput,
  register,
  type RegisterInput,
  type RegisterOptions,
  type RegisterOutput,
  type WriteInput,
} from './models/register.ts';
export { etcd } from './models/etcd.ts';
export type {
  EtcdAction,
  EtcdCondition,
  EtcdInput,
  EtcdKeyValue,
  EtcdOutput,
  EtcdResult,
} from './models/etcd/requests.ts';
export { kv, type KvInput, type KvOptions, type KvOutput } from './models/kv.ts';
export {
  type Appended,
  listAppend,
  type ListAppendInput,
  type ListAppendOutput,
  type ListValue,
} from './models/list-append.ts';
export {
  type MicroOperation,
  multiRegister,
  type MultiRegisterInput,
  type MultiRegisterOptions,
  type MultiRegisterOutput,
} from './models/multi-register.ts';
export { mutex, type MutexInput, type MutexOutput } from './models/mutex.ts';
export { priorityQueue, type PriorityQueueInput, type PriorityQueueOutput } from './models/priority-queue.ts';
export { queue, type QueueInput, type QueueOutput } from './models/queue.ts';
export { set, type SetInput, type SetOutput } from './models/set.ts';
export { stack, type StackInput, type StackOutput } from './models/stack.ts';
export { versionedKv, type VersionedKvInput, type VersionedKvOutput } from './models/versioned-kv.ts';
export { Monitor, type MonitorVerdict } from './monitor/monitor.ts';
export { RecordingMonitor } from './monitor/recording-monitor.ts';
export { determinize, type NondeterministicModel } from './nondeterministic.ts';
export { HistoryError, type HistoryErrorCode, type Operation, type Outcome } from './operation.ts';
export type {
  Anomaly,
  CheckResult,
  LongestPrefix,
  PartitionResult,
  Verdict,
  VerbosePartition,
  VerboseResult,
  Violation,
  Wording,
} from './result.ts';
export { type Budget, defaultBudget, type StopSignal } from './search/budget.ts';
export { timeLimit } from './time-limit.ts';
export {
  type Annotation,
  type Visualization,
  type VisualizationOptions,
  visualizeHistory,
} from './visualize/visualize-history.ts';

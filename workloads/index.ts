/**
 * Generates client requests, and defines the model that the responses must satisfy. The package does no I/O,
 * and all its randomness comes from a seed.
 */
export { appendedValues, Appends } from './appends/appends.ts';
export { checkKeys } from './check-keys.ts';
export {
  checkRegisters,
  registersModel,
  toKeyOperations,
  toOperations,
  type RegisterEvent,
} from './registers/check.ts';
export { registersMonitor, type LiveViolation, type RegistersMonitor } from './registers/monitor.ts';
export { registerOperations } from './registers/operations.ts';
export type { RegisterResult } from './registers/requests.ts';
export { forkSeed, randomText, seededRandom, type Random } from './random.ts';
export { clientRoles, registerKeys, registersGenerator } from './registers/generator.ts';
export { registers } from './registers/registers.ts';
export { mixed } from './mixed/mixed.ts';
export { lostWrites, type LostWrite } from './mixed/lost-writes.ts';
export {
  dataKinds,
  isUnusualValue,
  unusualKeys,
  unusualValues,
  type DataKind,
} from './mixed/unusual-data.ts';
export type {
  KeyOperation,
  KeyRequest,
  ClientRole,
  Completion,
  Generator,
  GeneratorOptions,
  RegisterOperation,
  RegisterRequest,
  Route,
  Workload,
  WorkloadOptions,
  WorkloadRun,
  WorkloadViolation,
} from './workload.ts';

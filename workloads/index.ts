/**
 * Generates client requests, and defines the model that the responses must satisfy. The package does no I/O,
 * and all its randomness comes from a seed.
 */
export {
  checkRegisters,
  registersModel,
  toOperations,
  type RegisterEvent,
  type RegisterOperation,
} from './registers/check.ts';
export { registersMonitor, type LiveViolation, type RegistersMonitor } from './registers/monitor.ts';
export { registerOperations } from './registers/operations.ts';
export type { RegisterResult } from './registers/requests.ts';
export { forkSeed, seededRandom, type Random } from './random.ts';
export { clientRoles, registerKeys, registersGenerator } from './registers/generator.ts';
export type { ClientRole, Generator, GeneratorOptions, RegisterRequest, Route } from './workload.ts';

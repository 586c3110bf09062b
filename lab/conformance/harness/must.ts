/**
 * Assertions that several test cases share. Import them as a namespace: `must.readValue(…)`. Each throws
 * `ViolationError` if the node does not behave as the function's name says. The parameter `why` is a clause
 * that is added to the failure message.
 */
export * from './must/clients.ts';
export * from './must/elections.ts';
export * from './must/liveness.ts';
export * from './must/log.ts';
export * from './must/operational.ts';
export * from './must/replication.ts';
export * from './must/status.ts';

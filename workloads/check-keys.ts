/** Checks the operations of a run: a key with appends against the model `kv`, and every other as a register. */
import { checkOperations, kv, type KvInput, type PartitionResult } from 'porcupine-ts';
import { appendedKeys, isRegisterOperation, registersModel } from './registers/check.ts';
import type { KeyOperation } from './workload.ts';

const appendsModel = kv();

export function checkKeys(operations: readonly KeyOperation[]): PartitionResult[] {
  const lists = appendedKeys(operations);
  const ofLists = operations.filter(({ input }) => lists.has(input.key));
  const ofRegisters = operations.filter(isRegisterOperation).filter(({ input }) => !lists.has(input.key));
  return [
    ...checkOperations(registersModel, ofRegisters).partitions,
    ...checkOperations(
      appendsModel,
      ofLists.map((operation) => ({ ...operation, input: kvInput(operation) })),
    ).partitions,
  ];
}

function kvInput({ id, input }: KeyOperation): KvInput {
  if (input.f === 'read') return { f: 'get', key: input.key };
  if (input.f === 'append') return input;
  throw new RangeError(`line ${id}: a key with appends cannot have a ${input.f}`);
}

import { cp } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { writeSolution } from '../../../../../examples/mit/write-solution.ts';

/** Writes the sample solution in the layout of 2018, which has no go.mod, and adds the tester. */
export async function writeSolutionWithTester(top: string): Promise<string> {
  const raft = await writeSolution(top, { year: 2018 });
  await cp(join(import.meta.dirname, 'one-process'), dirname(raft), { recursive: true });
  await cp(join(import.meta.dirname, '../../bridge/labgob'), join(raft, '../labgob'), { recursive: true });
  return raft;
}

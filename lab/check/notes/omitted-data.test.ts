import { test } from '@jest/globals';
import { dataKinds, type DataKind } from '@raft-lab/workloads';
import { unencodedData } from '../../adapters/yaml/encoding.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { omittedData } from './omitted-data.ts';

function noteFor(planned: readonly DataKind[], accepted: readonly DataKind[], refused: DataKind[]): string {
  const facts = new RunBuilder()
    .observe(0, { f: 'workload-data', value: { accepted, refused, valueBytesMax: 8 } })
    .phase(1, 'final-reads')
    .build();
  const plan = { ...facts.plan, workload: { ...facts.plan.workload, data: [...planned] } };
  return omittedData({ ...facts, plan }) ?? 'no note';
}

test('the note gives the cause for each kind of data that was not tested', () => {
  const notes = [
    noteFor(dataKinds, dataKinds, []),
    noteFor(unencodedData, unencodedData, []),
    noteFor(['empty-values', 'case-keys', 'long-keys'], ['empty-values'], ['case-keys']),
  ];
  expectGolden(`${notes.join('\n')}\n`, new URL('testdata/omitted-data.golden.txt', import.meta.url));
});

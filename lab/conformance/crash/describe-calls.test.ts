import { test } from '@jest/globals';
import { CrashModel } from '../../disks/crash-states.ts';
import { RecordBuilder } from '../../disks/testdata/record-builder.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { FakeLog } from '../harness/fake-log.ts';
import { describeCalls } from './describe-calls.ts';

/** Describes the worst or the torn state at the end of the record, where the node acknowledges an entry. */
function describeEnd(record: RecordBuilder, isTorn = false): string {
  const grant = { term: 20, says: 'acknowledged entry 3' };
  const moment = {
    position: record.end,
    atMs: 0,
    messageCount: 1,
    log: new FakeLog(),
    acknowledged: undefined,
  };
  const moments = [{ ...moment, grant: isTorn ? undefined : grant }];
  const state = new CrashModel(record)
    .statesAt(record.end)
    .find(({ torn }) => (torn !== undefined) === isTorn);
  if (state === undefined) throw new Error('the record has no such state');
  const { calls, faultyCalls } = describeCalls(
    { record, moments },
    { ...state, moment: { ...moment, grant } },
  );
  return calls.map((call, at) => `${faultyCalls.includes(at) ? '!' : ' '} ${call}`).join('\n');
}

test('the calls before a crash are listed briefly, with those that were lost', () => {
  const withLog = (): RecordBuilder => new RecordBuilder().store('log', 'first');
  const longRun = withLog().store('db.tmp', 'new').rename('db.tmp', 'db');
  for (let round = 0; round < 100; round += 1) longRun.write('log', 'a').flush('log', 'fdatasync');
  const texts = [
    describeEnd(longRun),
    describeEnd(withLog().write('log', 'header', 5).write('log', 'body', 11)),
    describeEnd(withLog().write('log', 'a'.repeat(5_000), 5), true),
    describeEnd(withLog().write('log', 'entry', 5).inject('log', 'flush', 'fail').flush('log')),
    describeEnd(withLog().write('log', 'entry', 5).inject('log', 'flush', 'block')),
    describeEnd(withLog().inject('log', 'write', 'shorten').write('log', 'en', 5).flush('log')),
    describeEnd(withLog().inject('log', 'write', 'fail').truncate('log', 0).remove('log')),
  ];
  expectGolden(`${texts.join('\n\n')}\n`, new URL('testdata/calls.txt', import.meta.url));
});

import { expect, test } from '@jest/globals';
import type { MessageLine } from '../../../formats/history/messages.ts';
import type { Call } from '../../../formats/history/rpc.ts';
import { CallRecorder } from './call-recorder.ts';
import { MessageRecord } from './message-record.ts';

const heartbeat: Call = {
  type: 'AppendEntries',
  term: 1,
  leaderId: 'n1',
  prevLogIndex: 5,
  prevLogTerm: 1,
  entries: [],
  leaderCommit: 4,
};

test('the first response to arrive is recorded, although equal ones were lost before it', () => {
  const lines: MessageLine[] = [];
  const recorder = new CallRecorder(new MessageRecord((line) => lines.push(line)));
  const link = { from: 'n1', to: 'n2' };
  for (const [time, lost] of [true, true, false, false].entries()) {
    const chunk = { time, connection: 0, bytes: Buffer.alloc(0) };
    recorder.addCall(link, time, heartbeat, { ...chunk, side: 'request', lost: false });
    recorder.addResponse(time, { term: 1, success: true }, { ...chunk, side: 'response', lost });
  }
  const responses = lines.flatMap((line) => ('answer' in line ? [[line.time, line.lost === true]] : []));
  expect(responses).toEqual([
    [0, true],
    [2, false],
  ]);
});

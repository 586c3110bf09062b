/** No input of the monitor can fail one of its assertions. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { MessageLine } from '../../../formats/history/messages.ts';
import type { Call, RpcResponse } from '../../../formats/history/rpc.ts';
import { checkCapture, type NodeEvent } from './check-capture.ts';
import { checkMessage } from './check-message.ts';
import { MessageIndex } from './message-index.ts';

const capturesPerRow = 500;
const linesMax = 60;
const config = { voters: ['n1', 'n2', 'n3'], outgoing: [] };

/** Returns arbitrary inputs from small domains, so that they often concern the same node, term and entry. */
function inputsOf(nodes: readonly string[], numbers: readonly number[]) {
  const node = fc.constantFrom(...nodes);
  const number = fc.constantFrom(...numbers);
  const rarely = <T>(value: fc.Arbitrary<T>) =>
    fc.oneof({ weight: 4, arbitrary: fc.constant(undefined) }, value);
  const flag = rarely(fc.constant(true));
  const voters = fc.subarray([...nodes]);
  const members = { voters, learners: voters, joint: rarely(fc.record({ outgoing: voters })) };
  const entry = fc.record({
    term: number,
    command: fc.constantFrom('1', '2', '{'),
    configuration: rarely(fc.record(members)),
  });
  const call: fc.Arbitrary<Call> = fc.oneof(
    {
      weight: 3,
      arbitrary: fc.record({
        type: fc.constant('RequestVote'),
        term: number,
        lastLogIndex: number,
        lastLogTerm: number,
        preVote: flag,
      }),
    },
    {
      weight: 4,
      arbitrary: fc.record({
        type: fc.constant('AppendEntries'),
        term: number,
        prevLogIndex: number,
        prevLogTerm: number,
        entries: fc.array(entry, { maxLength: 3 }),
        leaderCommit: number,
      }),
    },
    fc.record({
      type: fc.constant('InstallSnapshot'),
      term: number,
      lastIncludedIndex: number,
      lastIncludedTerm: number,
      offset: number,
      data: fc.constant(''),
      done: fc.boolean(),
      configuration: rarely(fc.record({ ...members, index: number })),
    }),
    fc.record({ type: fc.constantFrom('TimeoutNow', 'ReadIndex'), term: number }),
  );
  const usually = fc.constantFrom(true, true, true, false, undefined);
  const response: fc.Arbitrary<RpcResponse> = fc.record({
    term: number,
    voteGranted: usually,
    success: usually,
    matchIndex: rarely(number),
    nextOffset: rarely(number),
    isTermInferred: flag,
  });
  const status = fc.record({
    id: node,
    role: fc.constantFrom('leader', 'follower'),
    term: number,
    leader: node,
    features: fc.constant<[]>([]),
    commitIndex: number,
    appliedIndex: number,
    lastLogIndex: number,
  });
  const event = fc.oneof(
    {
      weight: 3,
      arbitrary: fc.record({
        node,
        kind: fc.constantFrom('down', 'down', 'up', 'wiped', 'failing-disk', 'unseen-snapshots'),
      }),
    },
    fc.record({ node, kind: fc.constantFrom('status-requested', 'status-received'), status }),
    fc.record({ node, kind: fc.constant('configuration'), configIndex: number }),
    fc.record({ node, kind: fc.constant('change-requested'), from: voters, to: voters }),
  );
  /** How many requests ago. */
  const age = fc.oneof(fc.constant(0), fc.nat(8));
  const input = fc.oneof(
    { weight: 30, arbitrary: fc.record({ from: node, to: node, call, lost: flag }) },
    { weight: 30, arbitrary: fc.record({ age, response, lost: flag }) },
    { weight: 15, arbitrary: fc.record({ deliveredAge: age }) },
    { weight: 15, arbitrary: event },
    fc.constant({ unheard: 'a gap' }),
  );
  return fc
    .tuple(fc.array(input, { maxLength: linesMax, size: 'max' }), fc.boolean())
    .map(([inputs, hasDeliveries]) => {
      const lines: MessageLine[] = [];
      const events: NodeEvent[] = [];
      let id = 0;
      for (const [time, each] of inputs.entries()) {
        if ('kind' in each) events.push({ ...each, timeNs: time });
        else if ('call' in each) lines.push({ ...each, time, id: ++id });
        else if ('response' in each)
          lines.push({ time, re: id - each.age, answer: each.response, lost: each.lost });
        else if ('unheard' in each) lines.push({ ...each, time });
        else if (hasDeliveries) lines.push({ time, delivered: id - each.deliveredAge });
      }
      return { lines, events };
    });
}

/** Checks only n1, as a test case does. Every event stands for a restart. */
function checkAmongFakePeers(lines: readonly MessageLine[], events: readonly NodeEvent[]): void {
  const index = new MessageIndex({
    isTracked: (node) => node === 'n1',
    voterConfigs: [config],
    initialEntries: 0,
  });
  for (const line of lines) {
    if (events.some(({ timeNs }) => timeNs === line.time - 1)) index.node('n1').restarted();
    const message = index.addLine(line);
    if (message !== undefined) checkMessage(index, message);
  }
}

test.each([
  [
    ['n1', 'n2'],
    [1, 2],
  ],
  [
    ['n1', 'n2', 'n3', 'n4'],
    [0, 1, 2, 3, 4],
  ],
  [
    ['n1', 'n2'],
    [-1, 0, 0.1, 1, 2, 2 ** 53 - 1, 2 ** 64, NaN],
  ],
])('arbitrary messages of %p with the numbers %p give findings, but no error', async (nodes, numbers) => {
  const rules = new Set<string>();
  await fc.assert(
    fc.property(inputsOf(nodes, numbers), ({ lines, events }) => {
      for (const { rule } of checkCapture(lines, config, events).violations) rules.add(rule);
      checkAmongFakePeers(lines, events);
    }),
    { numRuns: capturesPerRow },
  );
  expect([...rules]).toEqual(expect.arrayContaining(['one-vote-a-term', 'terms-grow', 'elected-by-quorum']));
});

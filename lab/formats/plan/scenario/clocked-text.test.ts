import { expect, test } from '@jest/globals';
import { clockedText, readClockedScenario } from './clocked-text.ts';
import { topicOf, topics, upToTopic } from './clocked.ts';

const text = `clocks separate
nodes 5
seed 7
compact every 3
elect n1 with n2 n3
send 2 writes to n1
try run n1 with n2 until commits
run n1 with n2 for 1 round-trip, hold responses
run n2 for 100ms
restart n2
snapshot n1
release
converge
`;

test('a scenario is written as it was read, whatever its line ends', () => {
  expect(clockedText(readClockedScenario(text.replaceAll('\n', ' # comment\r\n'), 'a.scenario'))).toBe(text);
});

test.each(topics)('without its later topics, a scenario needs only %s', (topic) => {
  expect(topicOf(upToTopic(readClockedScenario(text, 'a.scenario'), topic))).toBe(topic);
});

test.each([
  'elect n4',
  'elect leader',
  'isolate n1',
  'run n1 with n2',
  'run n1 for 2 round-trips',
  'run n1 for 100s',
  'nodes 5',
])('"%s" is rejected with its line', (line) => {
  expect(() => readClockedScenario(`clocks separate\nkill n1\n${line}`, 'a.scenario')).toThrow(
    /(?:line |:)3\b/,
  );
});

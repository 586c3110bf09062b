import { expect, test } from '@jest/globals';
import { scenarioFrom } from './parse-scenario.ts';
import { topicOf, upToTopic, raftTopics } from './topics.ts';

test.each(raftTopics)('without its later topics, a scenario needs only %s', (topic) => {
  const lines = ['elect n1', 'send 2 writes to n1', 'restart n2', 'snapshot n1', 'converge'];
  expect(topicOf(upToTopic(scenarioFrom({ clocks: 'separate', compactEvery: 3 }, lines), topic))).toBe(topic);
});

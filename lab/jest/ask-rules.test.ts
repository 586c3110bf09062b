/** The rules of Raft within a test, asked of a real node. */
import { expect, jest, test } from '@jest/globals';
import { selectCases } from '../conformance/cases/all-cases.ts';
import { askRules } from './index.ts';

const limitMs = 600_000;

test(
  'a right node answers every rule',
  async () => {
    const answers = await askRules({ only: '5.4.1' });
    expect(answers).toAnswerEveryRule();
    expect(() => expect(answers).not.toAnswerEveryRule()).toThrow(
      `${selectCases('5.4.1').length} rules kept, 0 broken`,
    );
  },
  limitMs,
);

test(
  'a wrong one is told the rule, with the conversation',
  async () => {
    const answers = await askRules({ mutant: 'compares-logs-by-length', only: 'newer-last-term-wins' });
    expect(answers).not.toAnswerEveryRule();
    expect(() => expect(answers).toAnswerEveryRule()).toThrow(/Raft §5\.4\.1.*expected.*seen.*RequestVote/s);
  },
  limitMs,
);

test(
  'a node that does not start is blamed, with its last words',
  async () => {
    const asked = askRules({ command: `node -e "throw new Error('no disk')"`, only: '5.4.1' });
    await expect(asked).rejects.toThrow(/could not be asked: n1 ended with exit code 1.*no disk/s);
  },
  limitMs,
);

test(
  'without a disk that can lose its power, a node that never flushes is skipped aloud and does not pass',
  async () => {
    const printed = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
    const answers = await askRules({ mutant: 'never-flushes', only: 'log-survives-restart' });
    const text = printed.mock.calls.map(([chunk]) => String(chunk)).join('');
    printed.mockRestore();
    expect(() => expect(answers).toAnswerEveryRule()).toThrow();
    // As root the power is cut, and the node fails.
    const skipped = answers.verdict === 'broken' ? [] : ['log-survives-restart'];
    expect(answers.skipped.map(({ name }) => name)).toEqual(skipped);
    for (const { remedy } of answers.skipped) expect(text).toContain(remedy);
  },
  limitMs,
);

test('what was not asked is refused', () => {
  expect(() => expect(askRules).toAnswerEveryRule()).toThrow('takes what askRules resolves with');
});

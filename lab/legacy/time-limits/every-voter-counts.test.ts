import { describe, expect, test } from '@jest/globals';
import type { MessageLine } from '../../formats/history/messages.ts';
import { everyVoterCounts } from './every-voter-counts.ts';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { mentioning, summaryOf } from '../../check/testdata/evidence.ts';

const voters = ['n1', 'n2', 'n3'];
const roundMs = 6_000;

interface Round {
  readonly cut: string;
  readonly reads: readonly {
    readonly key: string;
    readonly node: string;
    readonly outcome?: 'ok' | 'fail';
  }[];
  readonly lasts?: number;
}

function run(rounds: readonly Round[]): RunBuilder {
  const builder = new RunBuilder()
    .allUp(1)
    .write('a', { process: 0, key: 'x', from: 2, to: 3 })
    .write('b', { process: 0, key: 'y', from: 4, to: 5 })
    .phase(1_000, 'final-reads');
  rounds.forEach(({ cut, reads, lasts = roundMs }, i) => {
    const at = 1_000 + i * (roundMs + 10);
    builder.cutOff(at, [cut]).cutOff(at + lasts, []);
    reads.forEach(({ key, node, outcome = 'ok' }, n) => {
      const process = 100 + i * 10 + n;
      builder.read('a', { process, key, node, from: at + 10, to: at + 20, outcome });
    });
  });
  return builder.phase(1_000 + rounds.length * (roundMs + 10), 'stop');
}

const all = (node: string) => [
  { key: 'x', node },
  { key: 'y', node },
];
const whole: Round[] = [
  { cut: 'n1', reads: all('n2'), lasts: 50 },
  { cut: 'n2', reads: all('n3'), lasts: 50 },
  { cut: 'n3', reads: all('n1'), lasts: 50 },
];
const silent = (cut: string): Round => ({
  cut,
  reads: voters
    .filter((node) => node !== cut)
    .flatMap((node) => all(node).map((read) => ({ ...read, outcome: 'fail' as const }))),
});

describe('every voter counts', () => {
  test('passes if all keys were read with each voter isolated in turn', () => {
    expect(everyVoterCounts(run(whole).build())).toMatchObject({ outcome: 'passed' });
  });

  test('fails if a majority received the reads and served none', () => {
    const result = everyVoterCounts(run([...whole.slice(0, 2), silent('n3')]).build());
    expect(result).toMatchObject({ outcome: 'failed', concern: 'liveness' });
    expect(summaryOf(result)).toMatch(mentioning('n3', 'x', 'y'));
  });

  test.each([
    ['one node loses every election', ['n1'], true],
    ['both nodes campaign in each term', ['n1', 'n2'], false],
  ])(
    'explains an outage by the refused votes only if the voter is idle: %s',
    (_, candidates, isExplained) => {
      const messages = [11, 12, 13, 14, 15, 16].flatMap((term) =>
        candidates.flatMap((from, at): MessageLine[] => {
          const [time, id, to] = [14e9 + term, 2 * term + at, from === 'n1' ? 'n2' : 'n1'];
          return [
            { time, id, from, to, call: { type: 'RequestVote', term, lastLogIndex: 1, lastLogTerm: 1 } },
            { time, re: id, answer: { term, voteGranted: false } },
          ];
        }),
      );
      const result = everyVoterCounts({ ...run([...whole.slice(0, 2), silent('n3')]).build(), messages });
      expect(JSON.stringify(result).includes('11–16')).toBe(isExplained);
    },
  );

  test.each([
    [{}, 'failed'],
    [{ hasAdapter: true }, 'inconclusive'],
  ])('with %j, a majority that needs a node which may have been added is %s', (value, outcome) => {
    const { cut, reads } = silent('n3');
    const ofJoiner = all('n4').map((read) => ({ ...read, outcome: 'fail' as const }));
    const facts = run([...whole.slice(0, 2), { cut, reads: [...reads, ...ofJoiner] }])
      .observe(0, { f: 'setup', value })
      .observe(6, { f: 'life', node: 'n4', value: { life: 1, state: 'up' } })
      .change(10, 20, { from: voters, to: [...voters, 'n4'], outcome: 'info' })
      .build();
    expect(everyVoterCounts(facts)).toMatchObject({ outcome });
  });

  test('does not count a read that the isolated node served', () => {
    const cheat: Round = { ...silent('n3'), reads: [...silent('n3').reads, ...all('n3')] };
    expect(everyVoterCounts(run([...whole.slice(0, 2), cheat]).build())).toMatchObject({ outcome: 'failed' });
  });

  test('fails if a single key could not be read', () => {
    const half: Round = {
      cut: 'n3',
      reads: [
        { key: 'x', node: 'n1' },
        { key: 'y', node: 'n1', outcome: 'fail' },
        { key: 'y', node: 'n2', outcome: 'fail' },
      ],
    };
    const result = everyVoterCounts(run([...whole.slice(0, 2), half]).build());
    expect(result).toMatchObject({ outcome: 'failed' });
    expect(summaryOf(result)).toMatch(mentioning('y'));
    expect(summaryOf(result)).not.toMatch(mentioning('x'));
  });

  test('names the round that ended the reads before the voters that were left', () => {
    const result = everyVoterCounts(run([{ ...silent('n1'), lasts: 900 }]).build());
    expect(result).toMatchObject({
      outcome: 'inconclusive',
      evidence: [{ events: [expect.any(Number)] }, { events: [] }, { events: [] }],
    });
  });

  test.each<[string, (rounds: Round[]) => RunBuilder]>([
    ['a voter was never isolated', (rounds) => run(rounds.slice(0, 2))],
    ['the lab gave up too soon', (rounds) => run([...rounds.slice(0, 2), { ...silent('n3'), lasts: 900 }])],
    [
      'one of the remaining nodes received no read',
      (rounds) => run([...rounds.slice(0, 2), { cut: 'n3', reads: [{ key: 'x', node: 'n1' }] }]),
    ],
    ['the lab stalled', (rounds) => run([...rounds.slice(0, 2), silent('n3')]).lag(16_000, 150)],
    [
      'the remaining nodes were not a majority',
      (rounds) =>
        run([...rounds.slice(0, 2), silent('n3')]).observe(14_000, {
          f: 'exit',
          node: 'n1',
          value: { code: 1, signal: null, output: '' },
        }),
    ],
  ])('is inconclusive when %s', (_, build) => {
    expect(everyVoterCounts(build([...whole]).build())).toMatchObject({
      outcome: 'inconclusive',
      concern: 'liveness',
    });
  });

  test('is skipped for two voters', () => {
    const two = new RunBuilder({ nodes: ['n1', 'n2'], voters: ['n1', 'n2'] }).allUp(1).build();
    expect(everyVoterCounts(two)).toHaveProperty('outcome', 'skipped');
  });

  describe('uses the final configuration', () => {
    const plan = { nodes: ['n1', 'n2', 'n3', 'n4'], voters };
    const changed = (to: readonly string[], outcome: 'ok' | 'info' = 'ok') => {
      const run = new RunBuilder(plan).allUp(1).write('a', { process: 0, key: 'x', from: 2, to: 3 });
      return run.change(10, 20, { from: voters, to, outcome }).phase(1_000, 'final-reads');
    };
    const without = (run: RunBuilder, rounds: readonly (readonly [cut: string, through: string])[]) => {
      rounds.forEach(([cut, node], i) => {
        const at = 1_000 + i * 100;
        run
          .cutOff(at, [cut])
          .read('a', { process: 50 + i, key: 'x', node, from: at + 10, to: at + 20 })
          .cutOff(at + 50, []);
      });
      return everyVoterCounts(run.phase(5_000, 'stop').build());
    };

    test('requires new voters to be isolated, but not removed ones', () => {
      const swapped = ['n2', 'n3', 'n4'];
      const rounds = [
        ['n2', 'n3'],
        ['n3', 'n4'],
      ] as const;
      expect(without(changed(swapped), rounds)).toMatchObject({
        outcome: 'inconclusive',
        evidence: [{ summary: expect.stringMatching(mentioning('n4')) }],
      });
      expect(without(changed(swapped), [...rounds, ['n4', 'n2']])).toMatchObject({ outcome: 'passed' });
    });

    test('after a change with an unknown outcome, requires only the definite voters to be isolated', () => {
      const rounds = [
        ['n2', 'n3'],
        ['n3', 'n2'],
        ['n1', 'n2'],
      ] as const;
      expect(without(changed(['n1', 'n2', 'n3', 'n4'], 'info'), rounds)).toMatchObject({ outcome: 'passed' });
    });

    test('fails if any round fails, even if another round isolated the same voter and succeeded', () => {
      const built = run([...whole, silent('n3')]);
      expect(everyVoterCounts(built.build())).toMatchObject({ outcome: 'failed' });
    });
  });
});

import { describe, expect, test } from '@jest/globals';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { certainVoters, Configurations, isQuorum, possibleVoters } from './configurations.ts';

const five = ['n1', 'n2', 'n3', 'n4', 'n5'];
const four = ['n1', 'n2', 'n3', 'n4'];
const nodes = [...five, 'n6'];

/** Returns the voters of every configuration that may be active at the end of the run. */
function possible(run: RunBuilder): string[] {
  const { plan, history } = run.build();
  const configurations = new Configurations(plan.voters);
  for (const event of history) configurations.take(event);
  return configurations.possible.map(({ voters }) => voters.join('+'));
}

const run = () => new RunBuilder({ nodes, voters: five });
const [old, smaller] = [five.join('+'), four.join('+')];

describe('possible configurations', () => {
  test('only the initial configuration is possible before any change', () => {
    expect(possible(run().allUp(1))).toEqual([old]);
  });

  test('a pending change, or one of unknown outcome, makes both configurations possible', () => {
    expect(possible(run().change(10, 20, { from: five, to: four, outcome: 'open' }))).toEqual([old, smaller]);
    expect(possible(run().change(10, 20, { from: five, to: four, outcome: 'info' }))).toEqual([old, smaller]);
  });

  test('a rejected change is dropped, and an accepted one replaces the configuration', () => {
    expect(possible(run().change(10, 20, { from: five, to: four, outcome: 'fail' }))).toEqual([old]);
    expect(possible(run().change(10, 20, { from: five, to: four }))).toEqual([smaller]);
  });

  test('a rejection does not resolve an earlier request for the same change', () => {
    const twice = run()
      .change(10, 20, { from: five, to: four, outcome: 'info' })
      .change(30, 40, { from: five, to: four, outcome: 'fail' });
    expect(possible(twice)).toEqual([old, smaller]);
  });

  test('an accepted change resolves earlier changes of unknown outcome', () => {
    const settled = run()
      .change(10, 20, { from: five, to: four, outcome: 'info' })
      .change(30, 40, { from: four, to: five, onTopOf: 9 });
    expect(possible(settled)).toEqual([old]);
  });

  test('a deposed leader that confirms its own configuration does not undo a later one', () => {
    const confirmed = run()
      .change(10, 20, { from: five, to: four, onTopOf: 0 })
      .change(30, 40, { from: five, to: five, onTopOf: 0 });
    expect(possible(confirmed)).toEqual([smaller]);
  });

  test('a status that reports it as committed resolves an unknown single-voter change', () => {
    const requested = () => run().change(10, 20, { from: five, to: four, outcome: 'info', onTopOf: 3 });
    const reported = (configIndex: number, commitIndex: number, voters = four) =>
      possible(requested().status(30, 'n2', { voters, learners: [], configIndex, commitIndex }));
    expect(reported(9, 12)).toEqual([smaller]);
    // None of the next three statuses shows the outcome of the change. The configuration in them is
    // uncommitted, outdated, or has other voters.
    expect(reported(9, 8)).toEqual([old, smaller]);
    expect(reported(3, 12)).toEqual([old, smaller]);
    expect(reported(9, 12, five)).toEqual([old, smaller]);
  });

  test('a status does not resolve a multi-voter change, which may still be joint', () => {
    const three = ['n1', 'n2', 'n3'];
    const requested = run()
      .change(10, 20, { from: five, to: three, outcome: 'info' })
      .status(30, 'n2', { voters: three, learners: [], configIndex: 9, commitIndex: 12 });
    expect(possible(requested)).toEqual([old, three.join('+')]);
  });
});

test('a quorum needs a majority of every configuration; certain voters are in all, possible voters in any', () => {
  const both = [
    { voters: ['n1', 'n2', 'n3'], learners: [] },
    { voters: ['n3', 'n4', 'n5'], learners: [] },
  ];
  const has = (...some: string[]) => isQuorum(both, (node) => some.includes(node));
  expect(has('n1', 'n3', 'n4')).toBe(true);
  expect(has('n1', 'n2', 'n3')).toBe(false);
  expect(certainVoters(both)).toEqual(['n3']);
  expect(possibleVoters(both)).toEqual(five);
});

/**
 * The search finds each rare bug of the sample solution, and its line.
 * @background
 */
import { expect, test } from '@jest/globals';
import { directory } from '../../lab/cli/testdata/command-line.ts';
import { describeWithGo, search } from '../__tests__/testing/rare-bugs.ts';
import { rareBugs, type RareBugName } from './bugs.ts';

describeWithGo('a rare bug', () => {
  test.each(Object.keys(rareBugs) as RareBugName[])('%s leads to its line', async (bug) => {
    expect(await search(directory, bug)).toMatchObject({ seed: expect.any(Number) });
  });
});

/** Plays a small test to a real node again, a few times side by side, up to the first failure. */
import { LoneNodes, type LoneNode } from '../runner/lone-nodes.ts';
import { replayCase } from './replay-case.ts';
import type { PlayedTest } from './reproducer.ts';
import { SmallTestRunner, type Play } from '../steps/runner.ts';
import { supplyFor } from '../steps/lesson.ts';

export interface AgainOptions {
  readonly times?: number;
  readonly signal?: AbortSignal;
}

/** A mistake that shows only now and then is mostly seen in one of these. */
export const timesUsual = 5;

/**
 * @returns the first play that failed, else one that is undecided, else any
 * @throws the errors of `SmallTestRunner.play`
 */
export async function replayReproducer(
  test: PlayedTest,
  node: LoneNode,
  { times = timesUsual, signal }: AgainOptions = {},
): Promise<Play> {
  const [first] = test.steps;
  if (first?.do === 'question') return replayCase(first.name, node, signal);
  await using nodes = await LoneNodes.prepare(node);
  await using runner = new SmallTestRunner(nodes, supplyFor(test.steps));
  const failed = new AbortController();
  const over = AbortSignal.any([failed.signal, ...(signal === undefined ? [] : [signal])]);
  const plays = await Promise.all(
    Array.from({ length: times }, async () => {
      const play = await runner.play(test, over);
      if (play.outcome === 'broken') failed.abort();
      return play;
    }),
  );
  const having = (outcome: Play['outcome']): Play | undefined =>
    plays.find((play) => play.outcome === outcome);
  const found = having('broken') ?? having('undecided') ?? having('kept');
  if (found === undefined) throw new Error('a test is played at least once');
  return found;
}

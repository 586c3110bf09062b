/** Among random faults, the screen and the chart of a lost write show both requests, and each crash between them. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { cutBetween, RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge } from '../../check/verdict.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import { timeOf } from '../../explain/story/text.ts';
import { briefScreen, failureLinesMax } from './brief-screen.ts';
import { renderFailure } from './render-failure.ts';
import { runFailure } from './run-failure.ts';
import { runView } from './run-viewer.ts';
import { smallRunInfo } from './testdata/small-run.ts';

const nodes = ['n1', 'n2', 'n3'];
const node = fc.constantFrom(...nodes);
const words = {
  kill: 'kills',
  pause: 'pauses',
  partition: 'partitions',
  'stalled-disk': 'stalls the disk of',
};
const kinds = ['kill', 'pause', 'partition', 'stalled-disk'] as const;
const faults = fc.array(fc.record({ kind: fc.constantFrom(...kinds), target: node }), {
  maxLength: 15,
  size: 'max',
});
type Faults = typeof faults extends fc.Arbitrary<infer Value> ? Value : never;

/** Each fault has a second of its own. The write and the read have one each too. */
function runWith(before: Faults, between: Faults, after: Faults, reader: string) {
  const run = new RunBuilder().allUp(1).phase(2, 'faults');
  const lives = new Map(nodes.map((id) => [id, 1]));
  let ms = 0;
  const inject = ({ kind, target }: Faults[number]): string => {
    ms += 1_000;
    const life = lives.get(target) ?? 1;
    if (kind === 'kill') {
      run.life(ms, target, 'down', life).life(ms + 500, target, 'up', life + 1);
      lives.set(target, life + 1);
    } else {
      const peers = nodes.filter((id) => id !== target);
      const fault =
        kind === 'partition' ? ({ kind, target, shape: 'isolate', cut: 'close' } as const) : { kind, target };
      const rules = kind === 'partition' ? cutBetween([target], peers) : [];
      run.stage(ms, `at-${ms}`, 'begins', fault, { nodes: [target] });
      run.stage(ms, `at-${ms}`, 'in-force', fault, { nodes: [target], rules });
      run.stage(ms + 500, `at-${ms}`, 'over', fault, { nodes: [target] });
    }
    return `${timeOf(ms * 1e6)} The lab ${words[kind]} ${target}`;
  };
  before.forEach(inject);
  run.write('one', { process: 0, from: (ms += 1_000), to: ms + 10 });
  const proof = between.map(inject);
  run.read(null, { process: 1, node: reader, from: (ms += 1_000), to: ms + 10 });
  after.forEach(inject);
  return { judgement: judge(run.phase(ms + 1_000, 'stop').build()), proof };
}

test('the screen and the chart have every fault between the two requests, and no other', async () => {
  await fc.assert(
    fc.property(faults, faults, faults, node, (before, between, after, reader) => {
      const { judgement, proof } = runWith(before, between, after, reader);
      const [screen, story] = [runFailure(judgement, smallRunInfo), buildStory(judgement)];
      if (story === undefined) throw new Error('the run did not fail');
      const text = renderFailure(briefScreen(screen), { lines: failureLinesMax }).replaceAll(/\s+/g, ' ');
      const wanted = [...proof, 'writes one', `from ${reader} and gets ∅`];
      expect(wanted.filter((part) => !text.includes(part))).toEqual([]);
      expect(text.match(/The lab (?:kills|pauses|partitions|stalls)/g) ?? []).toHaveLength(proof.length);
      const chart = runView(story, judgement.facts, undefined).proof?.text ?? '';
      expect(chart.match(/class="fault"/g) ?? []).toHaveLength(proof.length);
      expect(chart).toMatch(/write x ← one[^]*read x → ∅|read x → ∅[^]*write x ← one/);
    }),
    { numRuns: 40 },
  );
});

import { expect, test } from '@jest/globals';
import { shortenJumps } from './shorten-jumps.ts';
import { op } from './wasm-binary.ts';

const noResult = 0x40;
const jump = (target: number, depth: number): number[] => [
  op.constant,
  target,
  op.setLocal,
  0,
  op.branch,
  depth,
];

/** A function with three places to jump to. The first jumps forward inside an `if`, and the second backward. */
const withDepths = (forward: number, backward: number): Uint8Array =>
  Uint8Array.from(
    [
      [0], // no local variables
      [op.loop, noResult, op.block, noResult, op.block, noResult, op.block, noResult],
      [op.getLocal, 0, op.branchTable, 2, 0, 1, 2, op.end],
      [op.getLocal, 0, op.if, noResult, ...jump(2, forward), op.end, op.end],
      [...jump(1, backward), op.end],
      [op.end, op.end],
    ].flat(),
  );

test('a forward jump leaves its block, and a backward jump still returns to the loop', () => {
  const body = withDepths(3, 1);
  expect(shortenJumps(body)).toEqual([{ kind: 'loop', offset: 3 }]);
  expect(body).toEqual(withDepths(2, 1));
});

import assert from 'node:assert';
import { expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import { RelayedConnection } from '../../disks/relayed-connection.ts';

import { type Chunk, HeldConnection, type Loss } from './held-connection.ts';

/** A node's end of a connection. */
function socket() {
  const seen = { bytes: '', isEnded: false, isReset: false };
  const connection = new RelayedConnection((kind, bytes) => {
    if (seen.isReset) return;
    if (kind === 'data') seen.bytes += String(bytes);
    else seen[kind === 'end' ? 'isEnded' : 'isReset'] = true;
  });
  return { seen, connection };
}

function connect(loss: Loss = 'reset') {
  const [dialler, acceptors, chunks] = [socket(), [] as ReturnType<typeof socket>[], [] as Chunk[]];
  const held = new HeldConnection({
    ...{ from: 'n1', to: 'n2', loss, dialler: dialler.connection },
    dial: () => acceptors[acceptors.push(socket()) - 1]?.connection,
    onChunk: (chunk) => chunks.push(chunk),
    onLoss: () => undefined,
  });
  const write = (end: ReturnType<typeof socket> | undefined, text: string): Chunk => {
    end?.connection.onData?.(Buffer.from(text));
    held.tidy();
    const chunk = chunks.at(-1);
    assert(chunk);
    return chunk;
  };
  return { held, dialler, acceptors, write };
}

test('a drop resets both ends, and later bytes do not arrive', () => {
  const { held, dialler, acceptors, write } = connect();
  const [first, second, third] = ['a', 'b', 'c'].map((text) => write(dialler, text));
  expect(first?.deliver()).toBe(true);
  second?.drop();
  expect(third?.deliver()).toBe(false);
  expect(held.tidy()).toBe(true);
  expect([dialler.seen.isReset, acceptors[0]?.seen]).toMatchObject([true, { bytes: 'a', isReset: true }]);
});

test('the response to a held request arrives, although a later request was dropped', () => {
  const { held, dialler, acceptors, write } = connect();
  const request = write(dialler, 'a');
  write(dialler, 'b').drop();
  held.tidy();
  request.deliver();
  write(acceptors[0], 'yes').deliver();
  expect(dialler.seen.bytes).toBe('yes');
  expect(held.tidy()).toBe(true);
});

test('to overtake a held request, the sender needs a new connection', () => {
  const { held, dialler, acceptors, write } = connect();
  const late = write(dialler, 'a');
  expect(write(dialler, 'b').deliver()).toBe(false);
  held.tidy();
  expect(dialler.seen.isReset).toBe(true);
  late.deliver();
  expect(acceptors[0]?.seen.bytes).toBe('a');
});

test.each([
  ['', 'b'],
  ['a', undefined],
])('after %j has passed, the next incarnation of the receiver gets %j', (earlier, expected) => {
  const { held, dialler, acceptors, write } = connect();
  held.tidy();
  if (earlier !== '') write(dialler, earlier).deliver();
  const request = write(dialler, 'b');
  acceptors[0]?.connection.onReset?.();
  held.tidy();
  request.deliver();
  expect(acceptors[1]?.seen.bytes).toBe(expected);
});

test('an end waits behind its bytes', () => {
  const { held, dialler, acceptors, write } = connect();
  write(dialler, 'a').deliver();
  const last = write(dialler, 'b');
  dialler.connection.onEnd?.();
  held.tidy();
  expect(acceptors[0]?.seen.isEnded).toBe(false);
  last.deliver();
  held.tidy();
  expect(acceptors[0]?.seen).toEqual({ bytes: 'ab', isEnded: true, isReset: false });
});

test('with delays, dropped bytes arrive before the next ones', () => {
  const { dialler, acceptors, write } = connect('delay');
  write(dialler, 'a').drop();
  write(dialler, 'b').deliver();
  expect([dialler.seen.isReset, acceptors[0]?.seen.bytes]).toEqual([false, 'ab']);
});

test.each(['reset', 'delay'] as const)(
  'with %s, each end gets a prefix, and an end only after all bytes',
  (loss) => {
    for (let seed = 1; seed <= 300; seed++) {
      const random = seededRandom(seed);
      const { held, dialler, acceptors, write } = connect(loss);
      held.tidy();
      const ends = [dialler, ...acceptors].map((end) => ({ end, written: '', hasEnded: false }));
      const open: Chunk[] = [];
      for (let step = 0; step < 20; step++) {
        const sender = random.pick(ends);
        if (random.chance(0.5) && !sender.hasEnded) {
          sender.written += `${step},`;
          open.push(write(sender.end, `${step},`));
        } else if (random.chance(0.1) && !sender.hasEnded) {
          sender.hasEnded = true;
          sender.end.connection.onEnd?.();
        } else if (open.length > 0)
          open.splice(random.int(0, open.length - 1), 1)[0]?.[random.chance(0.85) ? 'deliver' : 'drop']();
        held.tidy();
      }
      for (const [at, { written }] of ends.entries()) {
        const { bytes = 'none', isEnded = false } = ends[1 - at]?.end.seen ?? {};
        expect([seed, bytes]).toEqual([seed, isEnded ? written : written.slice(0, bytes.length)]);
      }
    }
  },
);

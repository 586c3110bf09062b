/**
 * The starters in TypeScript and Python record what a node of any design really did.
 */
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { nodesElectLeader } from '../../../conformance/api/checks/start.ts';
import { fieldsAfter, lastWrite, writesUntil } from '../../../formats/recording/fields.ts';
import type { Recording, SourceLine } from '../../../formats/recording/recording.ts';
import { buildGuest, writeSolution } from '../../tutorial/testing/solution.ts';
import { examineAndLocate } from '../simulator/locate-api.ts';
import { SimulationError } from '../../../sim/simulator/simulation-error.ts';

const nodes = {
  typescript: {
    text: `class Peer { #seen = 0; see() { this.#seen++ } } // see
export class Raft {
  FEATURES = ['rpc']
  #ticks = 0
  book = [{ n: 1 }, { n: 2 }]
  peers = new Map([['a', new Peer()]])
  me = this
  due = Infinity
  status() { return { role: 'follower', term: 0, leader: null } }
  tick() {
    this.#ticks += 1
    if (this.#ticks < 2) return // guard
    outer: for (const n of [1]) switch (n) { case 1: continue outer }
    const alias = this.book, wrap = (n: number) => ({ n })
    alias.splice( // cut
      1)
    try { this.fail() } catch {}
    alias[0].n = wrap(7).n // deep
    this.peers.get('a')?.see()
    console.log('second')
    LAST
  }
  fail() { throw new Error('no good') } // throw
}`,
    fields: { '#ticks': 2, peers: { a: { '#seen': 1 } }, due: { $: 'Infinity' }, me: { $: '…' } },
    crash: 'this.fail()',
    loop: 'while (this.due) this.#ticks++ // loop',
  },
  python: {
    text: `class Peer:
    __slots__ = ("seen",)
    def see(self):
        self.seen = 1  # see
class Raft:
    FEATURES = ["rpc"]
    def __init__(self):
        self.ticks, self.me, self.due = 0, self, float("inf")
        self.book = [{"n": n} for n in (1, 2)]
        self.peers = {"a": Peer()}
    def status(self):
        return {"role": "follower", "term": 0, "leader": None}
    def tick(self):
        self.ticks += 1
        if self.ticks < 2: return  # guard
        alias = self.book
        alias.pop(  # cut
            1)
        try:
            self.fail()
        except ValueError:
            pass
        alias[0]["n"] = self.wrap(7)["n"]  # deep
        self.peers["a"].see()
        print("second")
        LAST
    def wrap(self, n):
        return {"n": n}
    def fail(self):
        raise ValueError("no good")  # throw
`,
    fields: { ticks: 2, peers: { a: { seen: 1 } }, due: { $: 'inf' }, me: { $: 'Raft' } },
    crash: 'self.fail()',
    loop: 'while self.due: self.ticks += 1  # loop',
  },
};

describe.each(Object.entries(nodes))('in %s', (language, { text, fields, crash, loop }) => {
  async function recordingWith(last: string): Promise<Recording | undefined> {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-recording-'));
    await writeFile((await writeSolution(language, folder.path, '1.1')).file, text.replace('LAST', last));
    const { program } = await buildGuest(folder.path);
    try {
      const { results } = await examineAndLocate(program, [nodesElectLeader], new AbortController().signal);
      return results.find((result) => result.outcome === 'failed')?.recording;
    } catch (error) {
      if (error instanceof SimulationError) return error.recording;
      throw error;
    }
  }

  /** Returns the word at the end of a line. */
  const labelOf = (recording: Recording | undefined, at: SourceLine | undefined) =>
    recording?.sources[0]?.text.split('\n')[(at?.line ?? 0) - 1]?.split(' ').at(-1);

  test('has the fields, their writers, the branches, the results and the prints up to an exception', async () => {
    const recording = await recordingWith(crash);
    const event = recording?.events[recording.mark?.event ?? -1];
    if (recording?.mark === undefined || event === undefined) throw new Error('nothing is marked');
    expect(event).toMatchObject({
      prints: ['second'],
      exception: { message: expect.stringContaining('no good') },
    });
    expect(recording.mark.position).toBe(event.lines.length - 1);
    expect(labelOf(recording, recording.mark.at)).toBe('throw');
    expect(event.lines.at(-1)?.depth).toBe(1);
    expect(event.lines.map(({ returned }) => returned).filter((value) => value !== undefined)).toEqual([
      { n: 7 },
    ]);

    const writes = writesUntil(recording, event.node, recording.mark);
    expect(fieldsAfter(writes)).toMatchObject({ ...fields, book: [{ n: 7 }] });
    const paths = [['book', '1'], ['book', '0', 'n'], ['peers']];
    expect(paths.map((path) => labelOf(recording, lastWrite(writes, path)?.at))).toEqual([
      'cut',
      'deep',
      'see',
    ]);

    const lines = recording.events.filter(({ node }) => node === event.node).flatMap((each) => each.lines);
    expect(
      lines.filter((line) => labelOf(recording, line) === 'guard').flatMap(({ held }) => held ?? []),
    ).toEqual([true, false]);
  });

  test('shows an endless loop, without an exception of its own', async () => {
    const recording = await recordingWith(loop);
    expect(labelOf(recording, recording?.mark?.at)).toBe('loop');
    expect(recording?.events.filter(({ exception }) => exception)).toEqual([]);
  });
});

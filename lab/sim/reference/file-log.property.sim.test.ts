/**
 * Runs the reference node's file log on a simulated disk that crashes repeatedly. Recovery must find every
 * acknowledged write, and nothing that was never written.
 */
import { expect, test } from '@jest/globals';
import { seededRandom, type Random } from '@raft-lab/workloads';
import { votersOnly } from '@raft-lab/node/core/configuration.ts';
import type { LogWrite } from '@raft-lab/node/core/effects.ts';
import type { Entry, HardState, Position } from '@raft-lab/node/core/entry.ts';
import { openFileLog } from '@raft-lab/node/storage/file-log.ts';
import type { OpenedStorage } from '@raft-lab/node/storage/storage.ts';
import { DiskFixture } from './testdata/disk-fixture.ts';

const configuration = votersOnly(['n1']);
const crashes = 10;
const writesMax = 12;

/** The expected content of the log after some prefix of the writes. */
interface State {
  readonly base: Position;
  readonly entries: readonly Entry[];
  readonly hardState: HardState;
}

/** Formats a state compactly, so that a failed comparison is readable. */
function formatState({ base, entries, hardState }: State): string {
  const bytes = ({ payload }: Entry): string =>
    payload.kind === 'command' ? `${payload.command.length}*${payload.command[0] ?? ''}` : payload.kind;
  return [
    `after ${base.index}/${base.term}`,
    ...entries.map((entry) => `${entry.index}/${entry.term}:${bytes(entry)}`),
    `term ${hardState.term} for ${hardState.votedFor}`,
  ].join(' ');
}

function open(disk: DiskFixture, fileBytesMax: number): Promise<OpenedStorage> {
  return openFileLog({
    disk: disk.start(),
    directory: '',
    node: 'n1',
    firstConfiguration: configuration,
    fileBytesMax,
    onFull: () => undefined,
    onFailure: (error) => {
      throw error;
    },
  });
}

/**
 * Returns a random write to the log.
 * @param saved the last index and term of the latest snapshot. The write never truncates entries that the
 * snapshot covers.
 */
function randomWrite(random: Random, { base, entries, hardState }: State, saved: Position): LogWrite {
  const lastIndex = entries.at(-1)?.index ?? base.index;
  const from = random.chance(1 / 4)
    ? random.int(Math.min(saved.index, lastIndex) + 1, lastIndex + 1)
    : lastIndex + 1;
  const term = hardState.term + random.int(0, 1);
  return {
    base: saved.index > base.index && random.chance(1 / 2) ? { position: saved, configuration } : null,
    truncateFrom: from > lastIndex ? null : from,
    entries: Array.from({ length: random.int(0, 3) }, (_, at) => {
      const command = Buffer.alloc(random.pick([0, 10, 700]), random.int(0, 255));
      return { index: from + at, term, payload: { kind: 'command', command } };
    }),
    hardState: { term, votedFor: random.pick(['n1', 'n2', null]), commit: 0 },
  };
}

function applyWrite({ base, entries, hardState }: State, write: LogWrite): State {
  const position = write.base?.position ?? base;
  const kept = entries.filter(
    ({ index }) => index > position.index && index < (write.truncateFrom ?? Infinity),
  );
  return { base: position, entries: [...kept, ...write.entries], hardState: write.hardState ?? hardState };
}

test.each(Array.from({ length: 100 }, (_, at) => at + 1))(
  'recovers all acknowledged writes after each crash (seed %i)',
  async (seed) => {
    const random = seededRandom(seed);
    const disk = new DiskFixture(seed);
    const fileBytesMax = random.pick([4_000, 64_000, 2 ** 24]);
    let { log, recovered } = await open(disk, fileBytesMax);
    for (let left = crashes; left > 0; left -= 1) {
      let state: State = recovered;
      let saved = state.base;
      const states = [formatState(state)];
      let done = 0;
      for (let writes = random.int(1, writesMax); writes > 0; writes -= 1) {
        const write = randomWrite(random, state, saved);
        state = applyWrite(state, write);
        states.push(formatState(state));
        log.append(write, () => (done += 1));
        if (random.chance(1 / 3)) await disk.time.sleep(random.int(0, 6));
        const last = state.entries[random.int(0, 2 * state.entries.length)];
        if (last === undefined || last.index <= saved.index) continue;
        const base = { index: last.index, term: last.term };
        const saving = log.saveSnapshot({
          base,
          configuration,
          data: Buffer.alloc(random.int(0, 3_000), 's'),
        });
        if (writes === 1) continue;
        await saving;
        saved = base;
      }
      disk.crash();
      ({ log, recovered } = await open(disk, fileBytesMax));
      expect(states.slice(done)).toContain(formatState(recovered));
      expect(recovered.snapshot?.base ?? { index: 0, term: 0 }).toEqual(recovered.base);
    }
  },
);

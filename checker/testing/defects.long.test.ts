/**
 * The comparison of the engines is only worth what it finds: each engine is broken in a copy, and every break
 * must be seen.
 */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

interface Defect {
  readonly file: string;
  readonly from: string;
  readonly to: string;
  /** The histories that are to show it: of `smallObjects`, a register's by default. */
  readonly object?: string;
}

const defects: Readonly<Record<string, Defect>> = {
  'a read may end before what it read from was called': {
    file: 'blocks/decide-register.ts',
    from: 'timeAt(end, read) < callBefore',
    to: 'false',
  },
  'blocks may precede each other': {
    file: 'blocks/decide-register.ts',
    from: 'timeAt(earliestEnd, block) < timeAt(latestCall, next)',
    to: 'false',
  },
  'touching blocks exclude each other': {
    file: 'blocks/decide-register.ts',
    from: 'timeAt(earliestEnd, block) < timeAt(latestCall, before)',
    to: 'timeAt(earliestEnd, block) <= timeAt(latestCall, before)',
  },
  'a value may be written twice': {
    file: 'blocks/writers.ts',
    from: 'value === initialValue || only !== none',
    to: 'false',
  },
  'the memo forgets which reads are linearized': {
    file: 'search/memo.ts',
    from: ' || (reads & ~itsReads) !== 0',
    to: '',
  },
  'every operation is taken for a read': {
    file: 'search/timeline.ts',
    from: 'machine.isReadOnly(index)',
    to: 'true',
  },
  'a dead end that used more unknown operations counts for one that used fewer': {
    file: 'search/memo.ts',
    from: 'this.#used.includes(used, itsUsed)',
    to: 'true',
  },
  'after a dead end nothing else is tried': {
    file: 'search/depth-first.ts',
    from: 'return at.resume;',
    to: 'return at.resume?.resume;',
  },
  'touching operations are in order': {
    file: 'search/timeline.ts',
    from: 'firstEnd < operation.call',
    to: 'firstEnd <= operation.call',
  },
  'an unknown operation takes effect before its call': {
    file: 'search/timeline.ts',
    from: 'from: ends.length',
    to: 'from: 0',
  },
  'of unknown operations with the same effect only the first can take effect': {
    file: 'search/strays.ts',
    from: 'if (next !== undefined) {',
    to: 'if (false) {',
    object: 'queue',
  },
  'states with one hash are one': {
    file: 'search/memo.ts',
    from: 'const hash = mix(event, this.#machine.hash(state), linearized);',
    to: 'state = this.#machine.hash(state) & 1; const hash = mix(event, state, linearized);',
  },
  'the monitor lets blocks precede each other': {
    file: 'monitor/register-monitor.ts',
    from: 'other.closedAt = Math.min(other.closedAt, block.firstEnd);',
    to: '',
  },
  'the monitor forgets when a value was left': {
    file: 'monitor/register-monitor.ts',
    from: 'placed.leftAt = now;',
    to: '',
  },
  'an element may leave a queue too late': {
    file: 'containers/decide-queue.ts',
    from: '(inAfter[firstOut] ?? 0) > (inBefore[firstIn] ?? 0)',
    to: 'false',
    object: 'queue of distinct elements',
  },
  'a queue may be empty while one element follows the other': {
    file: 'containers/free-slots.ts',
    from: 'slot < to; slot++',
    to: 'slot < from + 2; slot++',
    object: 'queue of distinct elements',
  },
  'an unknown dequeue takes an element before its call': {
    file: 'containers/container.ts',
    from: 'outAfter[at] = Math.max(inAfter[at] ?? 0, slot)',
    to: 'outAfter[at] = inAfter[at] ?? 0',
    object: 'queue of distinct elements',
  },
  'an element may come out twice': {
    file: 'containers/container.ts',
    from: 'else isPossible = false;',
    to: 'else takenBy[element] = slot;',
    object: 'stack of distinct elements',
  },
  'an element of a stack may lie lowest though another was certainly inside before': {
    file: 'containers/decide-stack.ts',
    from: 'if ((called[place] ?? 0) > begin) break;',
    to: '',
    object: 'stack of distinct elements',
  },
  'an element of a stack may be seen below another one': {
    file: 'containers/decide-stack.ts',
    from: 'slot > Math.min(its[nth]?.last ?? 0, end)',
    to: 'false',
    object: 'stack with peek of distinct elements',
  },
  'groups of a stack are forgotten': {
    file: 'containers/covers.ts',
    from: 'if (covered === 0) return from;',
    to: 'return from;',
    object: 'stack of distinct elements',
  },
  'an element that repeats may go in after an answer about a later one': {
    file: 'containers/pair-up.ts',
    from: 'call <= takes.firstEnd(answered)',
    to: 'call > -1',
    object: 'queue',
  },
  'a queue whose elements repeat may be empty though the next one went in': {
    file: 'containers/pair-up.ts',
    from: 'puts.firstEnd(enqueued) >= Math.max(latestAnswer, call)',
    to: 'puts.firstEnd(enqueued) >= latestAnswer',
    object: 'queue',
  },
  'a larger number is in the way of a smaller one': {
    file: 'containers/decide-priority-queue.ts',
    from: 'const sorted = fromSmallest(values);',
    to: 'const sorted = fromSmallest(values).reverse();',
    object: 'priority-queue of distinct elements',
  },
  'an element of a set may be missed while it is certainly in': {
    file: 'containers/decide-set.ts',
    from: 'end < (times[at + lastSeen] ?? 0)',
    to: 'end < -(times[at + firstIn] ?? 0)',
    object: 'set of which nobody reads the whole',
  },
  'a read of a set may miss what a smaller one found': {
    file: 'containers/decide-set.ts',
    from: 'found.size - fresh.length < distinctValues.size',
    to: 'false',
    object: 'set that only grows',
  },
  'in a transaction, a value that was written twice is taken for one that was written once': {
    file: 'models/multi-register/settle.ts',
    from: 'leaves?.times === 1',
    to: 'leaves !== undefined',
    object: 'multi-register',
  },
  'in a transaction, whoever sees a value is its last reader': {
    file: 'models/multi-register/settle.ts',
    from: 'leaves === undefined ? (sees.writer?.from ?? -Infinity) : sees.until',
    to: 'sees.until',
    object: 'multi-register',
  },
  'a transaction may not end when a value that it never saw is there': {
    file: 'models/multi-register/settle.ts',
    from: '&& transaction.until < atLast.until',
    to: '',
    object: 'multi-register',
  },
  'in etcd, whoever may have put a value that was read did so': {
    file: 'models/etcd/settle.ts',
    from: 'revisions.has(put) && writers.get(put) === operation',
    to: 'revisions.has(put)',
    object: 'etcd',
  },
  'in etcd, operations at one revision end together': {
    file: 'models/etcd/settle.ts',
    from: 'if (rank < before) [before, earliest] = [rank, ahead];',
    to: 'earliest = Math.min(ahead, end);',
    object: 'etcd',
  },
  'in etcd, a put leaves the version as it was': {
    file: 'models/etcd/foresee.ts',
    from: 'version: version - 1',
    to: 'version',
    object: 'etcd',
  },
  'in etcd, ranges at older revisions tell of newer ones': {
    file: 'models/etcd/reads-and-changes.ts',
    from: 'return (input.revision ?? output.revision) === output.revision;',
    to: 'return true;',
    object: 'etcd',
  },
  'in etcd, a limited answer is taken for a whole one': {
    file: 'models/etcd/contradict.ts',
    from: '&& !isCutOff',
    to: '',
    object: 'etcd',
  },
};

/** Rare defects show in one history of ten thousand. */
const histories = 30_000;
const historiesOfTheRight = 2_000;
let directory: string;
const home = join(import.meta.dirname, '..');

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'porcupine-defects-'));
  const leftOut = ['node_modules', 'dist'];
  cpSync(home, directory, { recursive: true, filter: (source) => !leftOut.includes(basename(source)) });
  const compare = `
    import { seededDraw } from './testing/draw.ts';
    import { smallObjects } from './testing/small-objects.ts';
    const [, , histories, object] = process.argv;
    for (let seed = 1; seed <= Number(histories); seed++) {
      const { disagreement } = smallObjects[object](seededDraw(seed), 7);
      if (disagreement === undefined) continue;
      console.log(disagreement);
      process.exit(0);
    }
    console.log('no disagreement');
  `;
  writeFileSync(join(directory, 'compare.ts'), compare);
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/**
 * The first disagreement among the copy's engines, or how they failed: one that goes round in a circle soon
 * has no memory left.
 */
function firstDisagreement(among: number, object = 'cas-register'): string {
  const { stdout, stderr } = spawnSync(
    process.execPath,
    ['--max-old-space-size=100', 'compare.ts', String(among), object],
    {
      cwd: directory,
      encoding: 'utf8',
    },
  );
  return `${stdout}${stderr}`.trim();
}

describe('a planted defect is found', () => {
  test.each(Object.entries(defects))('%s', (_name, { file, from, to, object }) => {
    const right = readFileSync(join(home, file), 'utf8');
    // Changed in exactly one place, or this test plants nothing.
    expect(right.split(from)).toHaveLength(2);
    writeFileSync(
      join(directory, file),
      right.replace(from, () => to),
    );
    try {
      expect(firstDisagreement(histories, object)).toMatch(
        / says (linearizable|illegal|undecided), brute force |: |Error/,
      );
    } finally {
      writeFileSync(join(directory, file), right);
    }
  });

  test.each(['cas-register', 'etcd', 'multi-register'])(
    'and none is found where none was planted: %s',
    (object) => {
      expect(firstDisagreement(historiesOfTheRight, object)).toBe('no disagreement');
    },
  );
});

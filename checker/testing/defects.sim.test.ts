/**
 * Mutation tests: each injects a bug into a copy of the checker, and expects the comparison with brute force
 * to detect it.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';

interface Defect {
  readonly file: string;
  readonly from: string;
  readonly to: string;
  /** The generator in `smallObjects` whose histories should expose the defect. Default: `cas-register`. */
  readonly object?: string;
}

const defects: Readonly<Record<string, Defect>> = {
  'a read may return before its write is invoked': {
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
  'every operation is treated as a read': {
    file: 'search/timeline.ts',
    from: 'machine.isReadOnly(index)',
    to: 'true',
  },
  'a dead end with more pending operations prunes one with fewer': {
    file: 'search/memo.ts',
    from: 'this.#used.includes(used, itsUsed)',
    to: 'true',
  },
  'backtracking skips a level': {
    file: 'search/depth-first.ts',
    from: 'return at.resume;',
    to: 'return at.resume?.resume;',
  },
  'touching operations are treated as sequential': {
    file: 'search/timeline.ts',
    from: 'firstEnd < operation.call',
    to: 'firstEnd <= operation.call',
  },
  'a pending operation takes effect before its call': {
    file: 'search/timeline.ts',
    from: 'from: ends.length',
    to: 'from: 0',
  },
  'only the first of equal pending operations can take effect': {
    file: 'search/pending-list.ts',
    from: 'if (next !== undefined) {',
    to: 'if (false) {',
    object: 'queue',
  },
  'a value that is written twice may not be overwritten before its last read': {
    file: 'search/register-lookahead.ts',
    from: 'operation : several',
    to: 'operation : operation',
  },
  'a pending operation never explains "not swapped"': {
    file: 'search/register-lookahead.ts',
    from: 'misses?.[operation] === value',
    to: 'false',
    object: 'cas-register with timeouts',
  },
  'a pending compare-and-set never builds on another pending operation': {
    file: 'search/register-lookahead.ts',
    from: 'marks[source] = mark;\n        unvisited.push(source);',
    to: '',
    object: 'cas-register with timeouts',
  },
  'all pending writes are interchangeable': {
    file: 'search/register-lookahead.ts',
    from: 'at(this.#lastUse, written) < front',
    to: 'true',
    object: 'cas-register with timeouts',
  },
  'states with the same hash are treated as equal': {
    file: 'search/memo.ts',
    from: 'const hash = mix(event, this.#machine.hash(state), linearized);',
    to: 'state = this.#machine.hash(state) & 1; const hash = mix(event, state, linearized);',
  },
  'the monitor lets blocks precede each other': {
    file: 'monitor/register-monitor.ts',
    from: 'other.closedAt = Math.min(other.closedAt, block.firstEnd);',
    to: '',
  },
  'the monitor forgets when a value was replaced': {
    file: 'monitor/register-monitor.ts',
    from: 'placed.leftAt = now;',
    to: '',
  },
  'an element may be dequeued too late': {
    file: 'containers/decide-queue.ts',
    from: '(inAfter[firstOut] ?? 0) > (inBefore[firstIn] ?? 0)',
    to: 'false',
    object: 'queue of distinct elements',
  },
  'a queue may report empty between overlapping elements': {
    file: 'containers/free-slots.ts',
    from: 'slot < to; slot++',
    to: 'slot < from + 2; slot++',
    object: 'queue of distinct elements',
  },
  'a pending dequeue removes an element before its call': {
    file: 'containers/container.ts',
    from: 'outAfter[at] = Math.max(inAfter[at] ?? 0, slot)',
    to: 'outAfter[at] = inAfter[at] ?? 0',
    object: 'queue of distinct elements',
  },
  'an element may be removed twice': {
    file: 'containers/container.ts',
    from: 'else isPossible = false;',
    to: 'else takenBy[element] = slot;',
    object: 'stack of distinct elements',
  },
  'an element may be the bottom of a stack although another was pushed before it': {
    file: 'containers/decide-stack.ts',
    from: 'if ((called[place] ?? 0) > begin) break;',
    to: '',
    object: 'stack of distinct elements',
  },
  'a peek may see an element below the top': {
    file: 'containers/decide-stack.ts',
    from: 'slot > Math.min(elementPeeks[nth]?.last ?? 0, end)',
    to: 'false',
    object: 'stack with peek of distinct elements',
  },
  'a stack is not split into groups': {
    file: 'containers/covers.ts',
    from: 'if (covered === 0) return from;',
    to: 'return from;',
    object: 'stack of distinct elements',
  },
  'a repeated element may be enqueued after a response about a later one': {
    file: 'containers/pair-up.ts',
    from: 'call <= takes.firstEnd(responded)',
    to: 'call > -1',
    object: 'queue',
  },
  'a queue with repeated elements may report empty after an enqueue': {
    file: 'containers/pair-up.ts',
    from: 'puts.firstEnd(enqueued) >= Math.max(latestResponseCall, call)',
    to: 'puts.firstEnd(enqueued) >= latestResponseCall',
    object: 'queue',
  },
  'a larger number blocks a smaller one': {
    file: 'containers/decide-priority-queue.ts',
    from: 'const sorted = fromSmallest(values);',
    to: 'const sorted = fromSmallest(values).reverse();',
    object: 'priority-queue of distinct elements',
  },
  'contains may miss an element that is certainly in the set': {
    file: 'containers/element-times.ts',
    from: 'end < this.#get(element, presentUntil)',
    to: 'end < this.#get(element, addedBy)',
    object: 'set without full reads',
  },
  'a read of a set may miss what a smaller one found': {
    file: 'containers/decide-set.ts',
    from: 'found.size - fresh.length < distinctValues.size',
    to: 'false',
    object: 'set that only grows',
  },
  'in a transaction, a value that was written twice is treated as unique': {
    file: 'models/multi-register/settle.ts',
    from: 'leaves?.times === 1',
    to: 'leaves !== undefined',
    object: 'multi-register',
  },
  'in a transaction, every reader of a value is treated as its last reader': {
    file: 'models/multi-register/settle.ts',
    from: 'leaves === undefined ? (sees.writer?.from ?? -Infinity) : sees.until',
    to: 'sees.until',
    object: 'multi-register',
  },
  'a transaction may not return while a value that it never saw is current': {
    file: 'models/multi-register/settle.ts',
    from: '&& transaction.until < atLast.until',
    to: '',
    object: 'multi-register',
  },
  'in etcd, every possible writer of an observed value took effect': {
    file: 'models/etcd/settle.ts',
    from: 'revisions.has(put) && writers.get(put) === operation',
    to: 'revisions.has(put)',
    object: 'etcd',
  },
  'in etcd, operations at one revision return together': {
    file: 'models/etcd/settle.ts',
    from: 'if (rank < before) [before, earliest] = [rank, ahead];',
    to: 'earliest = Math.min(ahead, end);',
    object: 'etcd',
  },
  'in etcd, a put does not increment the version': {
    file: 'models/etcd/foresee.ts',
    from: 'version: version - 1',
    to: 'version',
    object: 'etcd',
  },
  'in etcd, ranges at older revisions are treated as current': {
    file: 'models/etcd/reads-and-changes.ts',
    from: 'return (input.revision ?? output.revision) === output.revision;',
    to: 'return true;',
    object: 'etcd',
  },
  'in etcd, a limited range is treated as complete': {
    file: 'models/etcd/contradict.ts',
    from: '&& !isCutOff',
    to: '',
    object: 'etcd',
  },
};

/**
 * The number of random histories per defect. The rarest defects show up in one history out of ten thousand.
 */
const histories = 30_000;
const controlHistories = 2_000;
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
 * Runs the mutated checker in a child process. Returns the first disagreement with brute force, or the
 * child's output if it crashed. The child gets a small heap, so that an infinite loop crashes quickly.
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

describe('an injected defect is detected', () => {
  test.each(Object.entries(defects))('%s', (_name, { file, from, to, object }) => {
    const right = readFileSync(join(home, file), 'utf8');
    // The text to replace must occur exactly once, so that the defect is injected where it was intended.
    expect(right.split(from)).toHaveLength(2);
    writeFileSync(
      join(directory, file),
      right.replace(from, () => to),
    );
    try {
      expect(firstDisagreement(histories, object)).toMatch(/: |Error/);
    } finally {
      writeFileSync(join(directory, file), right);
    }
  });

  test.each(['cas-register', 'etcd', 'multi-register'])(
    'but the unmodified checker has no disagreement: %s',
    (object) => {
      expect(firstDisagreement(controlHistories, object)).toBe('no disagreement');
    },
  );
});

/** Checks sequential reads, writes and compare-and-sets on the leader. */
import { cas, read, write } from '../requests.ts';
import { inSection, sequence } from '../check.ts';
import { holds, notSwapped, swapped, written } from '../expectations.ts';

const casHint =
  'Compare when the entry is applied, not when the request arrives. A failed comparison is not an error: return 200.';

export const registerChecks = inSection({ section: 'registers' }, [
  {
    name: 'never-written-is-null',
    says: 'A key that was never written reads as {"value": null}.',
    hint: 'Return 200 with an explicit null value, not 404 or an empty object.',
    run: sequence((key) => [[read(key), holds(null)]]),
  },
  {
    name: 'reads-what-was-written',
    says: 'A write returns {} once it is committed, and later reads return its value.',
    hint: 'Respond to a write after applying it, and to a read after applying everything that was committed before the read.',
    run: sequence((key) => [
      [write(key, 'one'), written],
      [read(key), holds('one')],
      [write(key, 'two'), written],
      [read(key), holds('two')],
    ]),
  },
  {
    name: 'keys-are-apart',
    says: 'Each key is a separate register.',
    hint: 'Check how you extract the key from the path.',
    run: sequence((key) => [
      [write(key, 'one'), written],
      [read(`${key}-other`), holds(null)],
    ]),
  },
]);

export const casChecks = inSection({ section: 'compare-and-set' }, [
  {
    name: 'cas-swaps',
    says: 'A compare-and-set whose "from" equals the current value writes "to", and returns {"swapped": true}.',
    hint: casHint,
    run: sequence((key) => [
      [write(key, 'one'), written],
      [cas(key, 'one', 'two'), swapped],
      [read(key), holds('two')],
    ]),
  },
  {
    name: 'cas-mismatch-answers',
    says: 'A compare-and-set whose "from" differs from the current value returns 200 {"swapped": false, "value": current}, and changes nothing.',
    hint: casHint,
    run: sequence((key) => [
      [write(key, 'one'), written],
      [cas(key, 'other', 'two'), notSwapped('one')],
      [read(key), holds('one')],
    ]),
  },
  {
    name: 'cas-from-null',
    says: 'A "from" of null matches only a key that was never written.',
    hint: 'Distinguish null from a missing field, and from the string "null".',
    run: sequence((key) => [
      [cas(key, null, 'one'), swapped],
      [cas(key, null, 'two'), notSwapped('one')],
    ]),
  },
  {
    name: 'cas-on-never-written',
    says: 'A compare-and-set treats a key that was never written as null.',
    hint: 'Return 200 {"swapped":false,"value":null}, even if "from" is the string "null" or the empty string.',
    run: (nodes) => {
      const values = ['one', 'null', ...(nodes.guarantees.hasFullRegisters ? [''] : [])];
      return sequence((key) => values.map((from) => [cas(key, from, 'two'), notSwapped(null)]))(nodes);
    },
  },
]);

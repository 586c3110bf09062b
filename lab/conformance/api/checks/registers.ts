/** Read, write, compare-and-set, on the leader, one after the other. */
import { cas, read, write } from '../asks.ts';
import { inSection, inTurn } from '../check.ts';
import { holds, notSwapped, swapped, written } from '../expectations.ts';

const casHint =
  'Compare when the entry is applied, not when the request comes in. A comparison that did not match is an answer: 200.';

export const registerChecks = inSection({ section: 'registers' }, [
  {
    name: 'never-written-is-null',
    says: 'A key that was never written reads as {"value": null}.',
    hint: 'Not 404, and not an empty object: the field is there and is null.',
    run: inTurn((key) => [[read(key), holds(null)]]),
  },
  {
    name: 'reads-what-was-written',
    says: 'A write is answered with {} once it is committed, and then read.',
    hint: 'Answer a write after it was applied, and a read after everything committed before it was applied.',
    run: inTurn((key) => [
      [write(key, 'one'), written],
      [read(key), holds('one')],
      [write(key, 'two'), written],
      [read(key), holds('two')],
    ]),
  },
  {
    name: 'keys-are-apart',
    says: 'Each key is a register of its own.',
    hint: 'Look at how the key is taken out of the path.',
    run: inTurn((key) => [
      [write(key, 'one'), written],
      [read(`${key}-other`), holds(null)],
    ]),
  },
]);

export const casChecks = inSection({ section: 'compare-and-set' }, [
  {
    name: 'cas-swaps',
    says: 'A compare-and-set whose from is the value in the register writes to, and answers {"swapped": true}.',
    hint: casHint,
    run: inTurn((key) => [
      [write(key, 'one'), written],
      [cas(key, 'one', 'two'), swapped],
      [read(key), holds('two')],
    ]),
  },
  {
    name: 'cas-mismatch-answers',
    says: 'A compare-and-set that does not match answers 200 {"swapped": false, "value": current}, and changes nothing.',
    hint: casHint,
    run: inTurn((key) => [
      [write(key, 'one'), written],
      [cas(key, 'other', 'two'), notSwapped('one')],
      [read(key), holds('one')],
    ]),
  },
  {
    name: 'cas-from-null',
    says: 'from may be null: it matches a key that was never written, and no other.',
    hint: 'Tell null from a field that is missing, and from the string "null".',
    run: inTurn((key) => [
      [cas(key, null, 'one'), swapped],
      [cas(key, null, 'two'), notSwapped('one')],
    ]),
  },
  {
    name: 'cas-on-never-written',
    says: 'A compare-and-set on a key that was never written finds null.',
    hint: 'The answer is 200 {"swapped":false,"value":null}, also when from is the string "null" or empty.',
    run: inTurn((key) => ['one', 'null', ''].map((from) => [cas(key, from, 'two'), notSwapped(null)])),
  },
]);

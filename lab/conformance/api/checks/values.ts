/** Checks edge cases of register values: empty, very large, Unicode and non-string values. */
import { cas, read, write } from '../requests.ts';
import { inSection, sequence, type Probe } from '../check.ts';
import { holds, refused, swapped, written } from '../expectations.ts';

/** The longest value that the node contract allows. */
const valueBytesMax = 65_536;

/** Strings that are often corrupted by encoding conversions or careless parsers. */
const trickyValues = [
  'zwölf Boxkämpfer jagen Viktor',
  '水 🜄 🏳️‍🌈 e\u0301',
  'null',
  '"quoted", \\escaped\\, \u0000 and \u001f',
  'line\nbreaks\r\n\u2028 and tabs\t',
  ' blanks around ',
  '0.10',
  '__proto__',
];

/** Writes each value to a separate key, and reads it back. */
const roundTrips = (key: string, values: readonly string[]): readonly Probe[] =>
  values.flatMap((value, index): readonly Probe[] => [
    [write(`${key}-${index}`, value), written],
    [read(`${key}-${index}`), holds(value)],
  ]);

export const valueChecks = inSection({ section: 'values' }, [
  {
    name: 'value-empty',
    says: 'The empty string is a valid value, distinct from null.',
    hint: 'Look for conditions such as `if (!value)` that treat the empty string as missing.',
    run: sequence((key) => [
      ...roundTrips(key, ['']),
      [cas(key, null, ''), swapped],
      [cas(key, '', 'one'), swapped],
    ]),
  },
  {
    name: 'value-unicode',
    says: 'Values are UTF-8 strings, and reads return them exactly as they were written.',
    hint: 'Use a JSON library to parse and serialise, do not trim or normalise values, and write UTF-8 to the log and to sockets.',
    run: sequence((key) => roundTrips(key, trickyValues)),
  },
  {
    name: 'value-64-kib',
    says: 'Values of up to 65,536 bytes of UTF-8 are accepted, even if JSON escaping makes them longer.',
    hint: 'Raise your framework’s body size limit: escaping can multiply the size of a value, and a compare-and-set carries two values. Apply the limit to the decoded value.',
    run: sequence((key) => {
      const filledWith = (unit: string): string => unit.repeat(valueBytesMax / Buffer.byteLength(unit));
      return [
        ...roundTrips(key, ['a', '"', '🜄'].map(filledWith)),
        [write(key, filledWith('1')), written],
        [cas(key, filledWith('1'), filledWith('2')), swapped],
      ];
    }),
  },
  {
    name: 'value-too-large',
    says: 'A value above 65,536 bytes of UTF-8 is rejected with 413 too-large, and is not written.',
    hint: 'Count bytes, not characters. Return the same 413 error if the body exceeds your framework’s limit.',
    run: sequence((key) =>
      ['a'.repeat(valueBytesMax + 1), '水'.repeat(30_000)].flatMap((value): readonly Probe[] => [
        [write(key, value), refused('too-large')],
        [read(key), holds(null)],
      ]),
    ),
  },
  {
    name: 'value-is-a-string',
    says: 'Writing null, a number, a boolean, an object or an array is rejected with 400 bad-request.',
    hint: 'Check the types of "value" and "to" before you append the request to the log.',
    run: sequence((key) => [
      ...[null, 7, true, {}, ['one']]
        .flatMap((value) => [write(key, value), cas(key, null, value)])
        .map((request): Probe => [request, refused('bad-request')]),
      [cas(key, 7, 'one'), refused('bad-request')],
      [read(key), holds(null)],
    ]),
  },
]);

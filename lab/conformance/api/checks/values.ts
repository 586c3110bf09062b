/** The longest, the shortest and the strangest values. */
import { cas, read, write } from '../asks.ts';
import { inSection, inTurn, type Probe } from '../check.ts';
import { holds, refused, swapped, written } from '../expectations.ts';

const valueBytesMax = 65_536;

/** Strings that get lost between languages, encodings and careless parsers. */
const awkward = [
  'zwölf Boxkämpfer jagen Viktor',
  '水 🜄 🏳️‍🌈 e\u0301',
  'null',
  '"quoted", \\escaped\\, \u0000 and \u001f',
  'line\nbreaks\r\n\u2028 and tabs\t',
  ' blanks around ',
  '0.10',
  '__proto__',
];

/** Each value is written to a key of its own, and read. */
const roundTrips = (key: string, values: readonly string[]): readonly Probe[] =>
  values.flatMap((value, place): readonly Probe[] => [
    [write(`${key}-${place}`, value), written],
    [read(`${key}-${place}`), holds(value)],
  ]);

export const valueChecks = inSection({ section: 'values' }, [
  {
    name: 'value-empty',
    says: 'The empty string is a value, and not null.',
    hint: 'Look for tests such as `if (!value)` that take the empty string for nothing.',
    run: inTurn((key) => [
      ...roundTrips(key, ['']),
      [cas(key, null, ''), swapped],
      [cas(key, '', 'one'), swapped],
    ]),
  },
  {
    name: 'value-unicode',
    says: 'Values are UTF-8 strings and come back exactly as they were written.',
    hint: 'Use a JSON library for both directions, do not trim or normalise, and write UTF-8 to log and socket.',
    run: inTurn((key) => roundTrips(key, awkward)),
  },
  {
    name: 'value-64-kib',
    says: 'Values of up to 65,536 bytes of UTF-8 are accepted, however long their escaped form is.',
    hint: 'Raise your framework’s limit for bodies: escaped, such a value takes several times as many bytes, and a compare-and-set carries two. Count the value itself.',
    run: inTurn((key) => {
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
    says: 'A value above 65,536 bytes of UTF-8 is 413 too-large, and is not written.',
    hint: 'Count bytes, not characters, and answer a body above your framework’s limit with the same problem document.',
    run: inTurn((key) =>
      ['a'.repeat(valueBytesMax + 1), '水'.repeat(30_000)].flatMap((value): readonly Probe[] => [
        [write(key, value), refused('too-large')],
        [read(key), holds(null)],
      ]),
    ),
  },
  {
    name: 'value-is-a-string',
    says: 'null, numbers, booleans, objects and arrays cannot be written: 400 bad-request.',
    hint: 'Check the type of value (and of to) before the request goes into the log.',
    run: inTurn((key) => [
      ...[null, 7, true, {}, ['one']]
        .flatMap((value) => [write(key, value), cas(key, null, value)])
        .map((ask): Probe => [ask, refused('bad-request')]),
      [cas(key, 7, 'one'), refused('bad-request')],
      [read(key), holds(null)],
    ]),
  },
]);

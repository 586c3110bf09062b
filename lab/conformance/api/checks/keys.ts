/** Which keys there are, and how they are written in a path. */
import { read, write } from '../asks.ts';
import { inSection, inTurn, type Probe } from '../check.ts';
import { answeredWith, holds, refused, written } from '../expectations.ts';

/** As they stand in the path: one character too many, and characters that are not allowed. */
const badKeys = ['k'.repeat(257), 'a%20b', 'a%2Fb', 'a%00b', '%C3%A9', 'a:b', 'a~b'];
/** No percent-encoding at all. Many HTTP servers refuse this path themselves, in words of their own. */
const brokenEscape = '%zz';
const dots = ['%2E', '%2E%2E', '%2e%2e'];

const cannotBeUsed = (
  keys: readonly string[],
  ...types: readonly ['bad-request', ...'not-found'[]]
): readonly Probe[] =>
  keys.flatMap((key): readonly Probe[] => [
    [read(key), refused(...types)],
    [write(key, 'one'), refused(...types)],
  ]);

export const keyChecks = inSection({ section: 'keys' }, [
  {
    name: 'keys-allowed',
    says: 'A key is 1 to 256 characters out of A-Z a-z 0-9 . _ -, but not . and not ..',
    hint: 'Names with dots, such as ... or .a, are keys as well; upper and lower case differ.',
    run: inTurn((unique) => {
      const keys = [`${unique}.A`, `${unique}.a`, `.${unique}-_.`, unique.padEnd(256, 'k')];
      return [
        ...keys.map((key, place): Probe => [write(key, `at ${place}`), written]),
        ...keys.map((key, place): Probe => [read(key), holds(`at ${place}`)]),
        ...['z', '...', '__proto__', 'constructor'].flatMap((key): readonly Probe[] => [
          [read(key), holds(null)],
          [write(key, 'one'), written],
          [read(key), holds('one')],
        ]),
      ];
    }),
  },
  {
    name: 'keys-percent-encoded',
    says: 'A percent-encoded character in the path is that character.',
    hint: 'Decode the path after it was split at its slashes, and then compare with what a key may be.',
    run: inTurn((key) => [
      [write(key.replace('d', '%64'), 'one'), written],
      [read(key), holds('one')],
      [read(key.replace('-', '%2D')), holds('one')],
    ]),
  },
  {
    name: 'keys-refused',
    says: 'Any other key is 400 bad-request, percent-encoded or not.',
    hint: 'Test the decoded key against ^[A-Za-z0-9._-]{1,256}$, and treat an escape that cannot be decoded as a bad key.',
    run: inTurn(() => [...cannotBeUsed(badKeys, 'bad-request'), [read(brokenEscape), answeredWith(400)]]),
  },
  {
    name: 'keys-dots-refused',
    says: '. and .. are no keys: 400 bad-request, or 404 not-found where the path was folded.',
    hint: 'Refuse these two by name after decoding; never hand a key to the file system.',
    run: inTurn(() => cannotBeUsed(dots, 'bad-request', 'not-found')),
  },
]);

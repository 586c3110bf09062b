/** Checks which keys are valid, and how they are encoded in a URL path. */
import { read, write } from '../requests.ts';
import { inSection, sequence, type Probe } from '../check.ts';
import { jsonObjectOf } from '../exchange.ts';
import { hasStatus, holds, refused, written, type ResponseExpectation } from '../expectations.ts';

/**
 * Invalid keys, percent-encoded. The first is one character too long, and the others have forbidden
 * characters.
 */
const badKeys = ['k'.repeat(257), 'a%20b', 'a%2Fb', 'a%00b', '%C3%A9', 'a:b', 'a~b'];
/**
 * An invalid percent escape. Many HTTP frameworks reject it with their own error page, so only the status of
 * the response is checked, not its body.
 */
const brokenEscape = '%zz';
const dots = ['%2E', '%2E%2E', '%2e%2e'];

const rejectsKeys = (
  keys: readonly string[],
  ...types: readonly ['bad-request', ...'not-found'[]]
): readonly Probe[] =>
  keys.flatMap((key): readonly Probe[] => [
    [read(key), refused(...types)],
    [write(key, 'one'), refused(...types)],
  ]);

/** Expects a key to be unwritten, or to hold the value that an earlier attempt at the check wrote. */
const unwrittenOr =
  (value: string): ResponseExpectation =>
  (exchange, earlier) =>
    holds(jsonObjectOf(exchange)?.value === value ? value : null)(exchange, earlier);

export const keyChecks = inSection({ section: 'keys' }, [
  {
    name: 'keys-allowed',
    says: 'A key has 1 to 256 characters from A-Z a-z 0-9 . _ -, and is neither "." nor "..".',
    hint: 'Other names with dots, such as "..." or ".a", are valid keys. Keys are case-sensitive.',
    run: sequence((unique) => {
      const keys = [`${unique}.A`, `${unique}.a`, `.${unique}-_.`, unique.padEnd(256, 'k')];
      return [
        ...keys.map((key, index): Probe => [write(key, `at ${index}`), written]),
        ...keys.map((key, index): Probe => [read(key), holds(`at ${index}`)]),
        ...['z', '...', '__proto__', 'constructor'].flatMap((key): readonly Probe[] => [
          [read(key), unwrittenOr(`at ${key}`)],
          [write(key, `at ${key}`), written],
          [read(key), holds(`at ${key}`)],
        ]),
      ];
    }),
  },
  {
    name: 'keys-percent-encoded',
    says: 'A percent-encoded key refers to the same register as the decoded key.',
    hint: 'Split the path at its slashes first, then decode the key, and then validate it.',
    run: sequence((key) => [
      [write(key.replace('d', '%64'), 'one'), written],
      [read(key), holds('one')],
      [read(key.replace('-', '%2D')), holds('one')],
    ]),
  },
  {
    name: 'keys-refused',
    says: 'An invalid key is rejected with 400 bad-request, whether or not it is percent-encoded.',
    hint: 'Match the decoded key against ^[A-Za-z0-9._-]{1,256}$, and treat an invalid percent escape as an invalid key.',
    run: sequence(() => [...rejectsKeys(badKeys, 'bad-request'), [read(brokenEscape), hasStatus(400)]]),
  },
  {
    name: 'keys-dots-refused',
    says: 'The keys "." and ".." are rejected with 400 bad-request, or with 404 not-found if the server normalises the path.',
    hint: 'Reject these two keys explicitly after decoding. Never use a key as a file name.',
    run: sequence(() => rejectsKeys(dots, 'bad-request', 'not-found')),
  },
]);

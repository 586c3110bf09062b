/** Hides credentials in the requests, responses and error texts that the lab prints or stores. */

const mask = '***';
/** Hiding a shorter value everywhere would garble other text. */
const secretLengthMin = 6;
const secretsMax = 1_000;
const secrets = new Set<string>();

/** The end of the name of a header, a variable or a field that holds a credential. */
const name = String.raw`(?:token|passw(?:or)?d|pwd|secret(?:[-_]?id)?|credentials?|auth(?:orization)?|cookie|signature|(?:api|access|private|secret|unseal)[-_]?key)`;
const credentialName = new RegExp(`${name}$`, 'i');
/** In each pattern, the credential follows the first group. */
const patterns = [
  new RegExp(String.raw`(${name}"\s*:\s*")(?:[^"\\]|\\.)+`, 'gi'),
  new RegExp(String.raw`(${name}=|--[\w-]{0,40}${name} )[^\s&",;]+`, 'gi'),
  /(\b(?:Bearer|Basic) )[\w+/=.~-]{8,}/g,
  /(:\/\/[^\s:/@]{0,100}:)[^\s/@]+(?=@)/g,
];

/** Hides this value from now on, also where it is encoded for a URL or for JSON. */
export function rememberSecret(value: string): void {
  if (value.length < secretLengthMin || secrets.has(value)) return;
  for (const form of [value, encodeURIComponent(value.toWellFormed()), JSON.stringify(value).slice(1, -1)])
    secrets.add(form);
  for (const oldest of [...secrets].slice(0, -secretsMax)) secrets.delete(oldest);
}

/** Remembers the values of those headers or variables that are named like a credential. */
export function rememberCredentials(fields: Readonly<Record<string, unknown>> = {}): void {
  for (const [field, value] of Object.entries(fields))
    if (typeof value === 'string' && credentialName.test(field))
      rememberSecret(value.replace(/^(?:Bearer|Basic|Token) /i, ''));
}

export function redact(text: string): string {
  const known = [...secrets].reduce((rest, secret) => rest.replaceAll(secret, mask), text);
  return patterns.reduce((rest, pattern) => rest.replaceAll(pattern, `$1${mask}`), known);
}

/**
 * Keeps secrets out of what the lab prints and stores. Text from outside passes `redact` where it enters the lab.
 * Whole files and screens also pass `redactDocument`, which cannot change their format or their verdict.
 */
import { isSecret, secretsIn } from './secret-names.ts';
import { isDistinctive, isUnmistakable, patternOf } from './secret-values.ts';

export const mask = '***';
/** Stands for a secret in a printed command, where the user has to fill it in. */
export const placeholder = '…';

/** `given` by the user, or `seen` while a cluster runs, such as the token of a login. */
type Origin = 'given' | 'seen';
/** A search starts thousands of clusters, so only the latest of their secrets are kept. */
const seenMax = 64;

const known: Readonly<Record<Origin, Set<string>>> = { given: new Set(), seen: new Set() };
let patterns: Readonly<Record<'text' | 'document', RegExp | undefined>> | undefined;

const isKnown = (value: string): boolean => known.given.has(value) || known.seen.has(value);

/** Masks this value from now on. Output is masked line by line, so each line of a private key counts by itself. */
export function rememberSecret(secret: string, origin: Origin = 'given'): void {
  const values = known[origin];
  for (const line of secret.split('\n')) {
    const value = line.trim().replace(/^(?:Bearer|Basic|Token) /i, '');
    if (!values.delete(value)) patterns = undefined;
    values.add(value);
  }
  for (const oldest of known.seen) if (known.seen.size > seenMax) known.seen.delete(oldest);
}

/** Remembers the secrets among these variables or headers, and those within their values. */
export function rememberVariables(variables: Readonly<Record<string, unknown>> = {}, origin?: Origin): void {
  for (const [name, value] of Object.entries(variables)) {
    if (typeof value !== 'string') continue;
    if (isSecret(name, value)) rememberSecret(value, origin);
    rememberSecretsIn(value, origin);
  }
}

/** Remembers the secrets in a command line, a URL or a request. */
export function rememberSecretsIn(text: string, origin?: Origin): void {
  for (const { value } of secretsIn(text, () => false)) {
    rememberSecret(value, origin);
    // A node may decode the password of a URL before it prints it.
    if (value.includes('%')) rememberSecret(new URLSearchParams(`v=${value}`).get('v') ?? value, origin);
  }
}

/** Unlike in a text, a secret in an argument may contain spaces and punctuation. */
export function rememberArguments(argv: readonly string[], origin?: Origin): void {
  for (const [at, word] of argv.entries()) {
    const next = argv[at + 1] ?? '-';
    const [, name, value] = /^([\w.-]+)=(.*)$/s.exec(word) ?? [];
    if (name !== undefined) rememberVariables({ [name]: value }, origin);
    else if (word.startsWith('-') && !next.startsWith('-')) rememberVariables({ [word]: next }, origin);
    rememberSecretsIn(word === '--user' ? `${word} ${next}` : word, origin);
  }
}

/** Remembers the secrets in a file of settings, such as `password: value` or `requirepass value`. */
export function rememberSettings(text: string): void {
  for (const [, name = '', value] of text.matchAll(
    /^[ \t]*([\w.-]+)(?: ?[:=] ?| )["']?([^\s"']+)["']?\r?$/gm,
  ))
    rememberVariables({ [name]: value });
  rememberSecretsIn(text);
}

/** Masks the secrets in a text from outside the lab: a node's or a build's output, a response, or a command. */
export function redact(text: string): string {
  const pattern = currentPatterns().text;
  const rest = pattern === undefined ? text : text.replaceAll(pattern, mask);
  let [masked, end] = ['', 0];
  for (const { value, start } of secretsIn(rest, isKnown).toSorted((a, b) => a.start - b.start)) {
    if (start >= end) masked += `${rest.slice(end, start)}${mask}`;
    end = Math.max(end, start + value.length);
  }
  return masked + rest.slice(end);
}

/** Masks the user's secrets in one of the lab's files or screens, but only those that nothing else there can equal. */
export function redactDocument(text: string): string {
  const pattern = currentPatterns().document;
  return pattern === undefined ? text : text.replaceAll(pattern, mask);
}

/** Whether a variable's value must be left out where the lab records or prints the variable. */
export function isWithheld(name: string, value: string): boolean {
  return isSecret(name, value) || redact(value) !== value;
}

/** Masks the secrets in a command. The program's name stays, even if it is also someone's password. */
export function redactArguments(
  [program, ...rest]: readonly [string, ...string[]],
  replacement = mask,
): [string, ...string[]] {
  const words = rest.map((word, at) => {
    const [flag, name] = [rest[at - 1] ?? '', /^[\w.-]+(?==)/.exec(word)?.[0]];
    if (/^-[\w.-]+$/.test(flag) && !word.startsWith('-') && isSecret(flag, word)) return mask;
    if (name !== undefined && isSecret(name, word.slice(name.length + 1))) return `${name}=${mask}`;
    return flag === '--user' ? redact(`${flag} ${word}`).slice(flag.length + 1) : redact(word);
  });
  return [
    program.includes('=') ? redact(program) : program,
    ...words.map((word, at) => (word === rest[at] ? word : word.replaceAll(mask, replacement))),
  ];
}

function currentPatterns(): NonNullable<typeof patterns> {
  if (patterns !== undefined) return patterns;
  const text = patternOf([...known.given.union(known.seen)].filter(isDistinctive));
  const document = patternOf([...known.given].filter(isUnmistakable));
  return (patterns = {
    text: text === '' ? undefined : new RegExp(text, 'g'),
    // A value such as `PROJECT_KEY` may also be the name of a folder, and recorded paths must stay valid.
    document: document === '' ? undefined : new RegExp(`(?:${document})(?!/)(?<!/(?:${document}))`, 'g'),
  });
}

/** Forgets all secrets but those in the lab's own variables, which nodes and builds inherit. A browser has none. */
export function resetSecrets(): void {
  for (const values of Object.values(known)) values.clear();
  patterns = undefined;
  if ('process' in globalThis) rememberVariables(process.env);
}

resetSecrets();

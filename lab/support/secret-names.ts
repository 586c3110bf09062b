/** Decides what is a secret: by the name of a variable, flag, header or field, or by its place in a text. */

/** A word that ends like this names a secret, as in `PGPASSWORD`. */
const secretEnding =
  /(?:token|secret|passw(?:or)?d|passphrase|credentials?|(?:api|access|private)key|(?:require|ssh)pass|masterauth)$/;
/** These words name a secret only at the end of a name. */
const secretLastWord = /^(?:pass|pwd?|creds|auth|authorization|cookie|signature)$/;
/** A store's own keys are no secrets, so `key` needs one of these words before it, or the capitals of a variable. */
const kindOfKey =
  /^(?:api|access|private|unseal|licen[cs]e|signing|encryption|master|admin|root|auth|shared)$/;
/** A name with such a first or last word is that of a setting, as in `--enable-auth` or `TOKEN_TTL`. */
const settingFirstWord = /^(?:no|enable|disable|skip|use|allow|min|max)$/;
const settingLastWord =
  /^(?:file|path|dir|sock|url|uri|endpoint|addr|host|port|name|user|username|type|mode|method|enabled|required|ttl|timeout|ms|seconds|length|size|count|shares|threshold)$/;

const switchValue = /^(?:|[01]|true|false|on|off|yes|no|none|null)$/i;
const pathValue = /^(?:~|\.{0,2})\/(?:[a-z\d_./-]*|[\w./-]*\.\w+)$/;
/** Stands for a secret that is given elsewhere. */
const referenceValue = /^(?:\$[A-Z_]+$|\$[({]|(?:\w+ )?\{[\w.|]+\}$|…|\*\*\*$)/;

/** Whether a variable, flag, header or field holds a secret. A switch or a path never is one. */
export function isSecret(name: string, value: string): boolean {
  return isSecretName(name) && ![switchValue, pathValue, referenceValue].some((kind) => kind.test(value));
}

function isSecretName(name: string): boolean {
  if (name === 'PWD') return false;
  const words = name.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g)?.map((word) => word.toLowerCase()) ?? [];
  const [first = '', last = ''] = [words[0], words.at(-1)];
  if (settingFirstWord.test(first) || settingLastWord.test(last)) return false;
  if (secretLastWord.test(last) || words.some((word) => secretEnding.test(word))) return true;
  return (
    words.some((word, at) => word === 'key' && kindOfKey.test(words[at - 1] ?? '')) ||
    /(?:^|_)KEY$/.test(name)
  );
}

/** Finds the end of every name that `isSecretName` may accept, if a separator follows. */
const candidate = /(?:token|secret|pass|pw|cred|auth|key|cookie|signature)[\w.-]{0,40}(?=\\?["']|[=: ])/gi;
const nameStart = /(?<=([\w.-]{0,60}))/y;

/** A value in quotes, which may be escaped for JSON. */
const quoted = String.raw`"(?<value>(?:[^"\\\n]|\\.)+)|\\"(?<value>[^"\\\n]+)|'(?<value>[^'\n]+)`;
const after = (pattern: string): RegExp => new RegExp(pattern, 'dy');
/** `name=value`, `name = "value"` and `"name": "value"`. A quote that only closes the surrounding text opens no value. */
const assigned = after(
  String.raw`(?:=(?!\\?["'](?:[\s,}\]]|$))| = |\\?["'] ?: ?)(?:${quoted})|=(?<value>[^\s&,;"'\\]+)`,
);
/** `--name value`, also as items of a list. */
const nextArgument = after(
  String.raw`(?: |\\?["'], ?)(?!\\?["']?-)(?:${quoted})| (?<value>[^\s"'\\-][^\s"'\\]*)`,
);
/** `name: value` and `name value`, which are also the forms of ordinary sentences. */
const nextWord = after(String.raw`:? ["']?(?<value>[^\s,;"'\\]+)`);

const inHeader = /(?:Bearer|Basic) (?=[\w.~-]*[\d+/=A-Z_-])(?<value>[\w+/=.~-]{8,})/;
const inUrl = /:\/\/[^\s:/@"]{0,100}:(?<value>[^\s/"]{1,200})(?=@)/;
/** The login of curl or etcdctl. */
const inLogin = /--user[= ]["']?[a-z][\w.-]{0,100}:(?<value>[^\s"'\\]+)/;
/** The secrets that need no name. */
const unnamed = new RegExp([inHeader, inUrl, inLogin].map(({ source }) => source).join('|'), 'dg');

export interface FoundSecret {
  readonly value: string;
  readonly start: number;
}

/**
 * Returns the secrets that a text shows as such. They may overlap.
 * @param isKnown whether a word after a secret's name is that secret, and not the rest of a sentence
 */
export function secretsIn(text: string, isKnown: (word: string) => boolean): FoundSecret[] {
  const found: FoundSecret[] = [];
  for (const match of text.matchAll(candidate)) {
    const end = match.index + match[0].length;
    const name = `${matchAt(nameStart, text, match.index)?.[1]}${match[0]}`;
    const plain =
      valueOf(matchAt(assigned, text, end)) ??
      (name.startsWith('-') ? valueOf(matchAt(nextArgument, text, end)) : undefined);
    const secret = plain ?? valueOf(matchAt(nextWord, text, end));
    if (secret !== undefined && (secret === plain || isKnown(secret.value)) && isSecret(name, secret.value))
      found.push(secret);
  }
  for (const match of text.matchAll(unnamed)) {
    const secret = valueOf(match);
    if (secret !== undefined && !referenceValue.test(secret.value)) found.push(secret);
  }
  return found;
}

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

function valueOf(match: RegExpExecArray | null): FoundSecret | undefined {
  const [value, start] = [match?.groups?.value, match?.indices?.groups?.value?.[0]];
  return value === undefined || start === undefined ? undefined : { value, start };
}

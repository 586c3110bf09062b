/** The keys and values that the node contract allows, and that a careless log or snapshot format loses. */

/** In the order in which they are tried on a store: the cheap and harmless ones first. */
export const dataKinds = [
  'empty-values',
  'case-keys',
  'prefix-keys',
  'unicode-values',
  'json-values',
  'punctuated-keys',
  'long-keys',
  'punctuated-values',
  'control-values',
  'special-keys',
] as const;
export type DataKind = (typeof dataKinds)[number];

const keyLengthMax = 256;

/** Checks find a write in a captured command by the words of its value, so none of these has a generated word. */
const values: Partial<Record<DataKind, readonly string[]>> = {
  'empty-values': [''],
  'unicode-values': ['zwölf ÿ', '水 🜄 e\u0301', '\ufeff\ufffd\u00a0', '水🜄é'.repeat(20)],
  'json-values': ['null', '0', 'false', '0.10', '{"b": [1e3], "a": null}', '"text"'],
  'punctuated-values': [' a  b ', 'a=b,c:d;e|f', '\\n\\u0041\\', `%41+%s&<a>'"`],
  'control-values': ['a\nb\n', '\r\n\ta\u2028', '\0a\0', '\u0001\u001e\u001f\u007f'],
};

const keys: Partial<Record<DataKind, (stem: string) => readonly string[]>> = {
  'case-keys': (stem) => [`${stem}k`, `${stem}K`],
  'prefix-keys': (stem) => [`${stem}p0`, `${stem}p`, `${stem}p00`],
  'punctuated-keys': (stem) => [`${stem}.tmp`, `${stem}_tmp`, `${stem}-tmp`, `.${stem}..`, `-${stem}`],
  'long-keys': (stem) => ['a', 'b'].map((last) => stem.padEnd(keyLengthMax - 1, 'l') + last),
};

/**
 * The keys that mean something to a language or a file system. Each exists only once, so it cannot be tried
 * before a run.
 */
export const specialKeys = ['__proto__', 'constructor', '...', '0', '00', 'null'] as const;

export function unusualValues(kind: DataKind): readonly string[] {
  return values[kind] ?? [];
}

/** Returns keys that contain `stem`, and that a store may take for one another. */
export function unusualKeys(kind: DataKind, stem: string): readonly string[] {
  return keys[kind]?.(stem) ?? [];
}

const allValues = new Set(dataKinds.flatMap(unusualValues));

/** An unusual value is written to many keys, so it does not identify its write. */
export function isUnusualValue(value: string): boolean {
  return allValues.has(value);
}

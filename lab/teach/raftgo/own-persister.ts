/**
 * Carries a student's changes to the course's `Persister` over to the lab's, which writes to disk. A method that the
 * student has added or changed runs on a copy of the saved data (bridge/tester1/own_methods.go).
 */
import { BridgeLimit } from './bridge-limit.ts';
import { declarationsOf, without, withoutComments, withoutUnusedImports } from './go-source.ts';

/** Matches a method of `Persister` up to its body. The groups are the receiver, the signature and the name. */
const methodHead = /^func\s*\(\s*(\w+)[\s*]+Persister\s*\)(\s*(\w+)(?:(?:interface|struct)\s*\{\}|[^{])*\{)/;

interface Method {
  readonly name: string;
  readonly receiver: string;
  /** From the name to the opening brace. */
  readonly signature: string;
  /** The rest, with the course's names for the fields. */
  readonly body: string;
  /** The fields and methods of the receiver that the body uses. */
  readonly uses: readonly string[];
  /** The text of the method's file. */
  readonly file: string;
}

/** What the lab's methods do, in the notation of `effectOf`. */
const usualEffects: Readonly<Partial<Record<string, string>>> = {
  Save: '($0[]byte,$1[]byte){raftstate=$0snapshot=$1}',
  SaveStateAndSnapshot: '($0[]byte,$1[]byte){raftstate=$0snapshot=$1}',
  SaveRaftState: '($0[]byte){raftstate=$0}',
  SaveSnapshot: '($0[]byte){snapshot=$0}',
  ReadRaftState: '()[]byte{returnclone(raftstate)}',
  ReadSnapshot: '()[]byte{returnclone(snapshot)}',
  RaftStateSize: '()int{returnlen(raftstate)}',
  SnapshotSize: '()int{returnlen(snapshot)}',
};
const usualClone =
  /^funcclone\((\w+)\[\]byte\)\[\]byte\{(\w+):=make\(\[\]byte,len\(\1\)\)copy\(\2,\1\)return\2\}$/;
const calledByLab = ['ReadSnapshot', 'RaftStateSize'];
const remedy =
  'Keep all persistent data in the Raft state and the snapshot, and use them only through methods.';

export interface OwnPersister {
  /** The methods that replace the lab's, or are added to them. */
  readonly names: readonly string[];
  /** Go files that declare these methods. */
  readonly files: readonly string[];
}

/**
 * @param declaring the files of the package that declares `Persister`
 * @param raft the files of the Raft, without the tester
 * @throws BridgeLimit if the Raft depends on data that the lab would not save
 */
export function ownPersister(
  folder: string,
  declaring: readonly string[],
  raft: readonly string[],
): OwnPersister {
  const declared = declaring.flatMap(declarationsOf).map(({ code }) => code);
  const fields = fieldsIn(declared.find((code) => /^type\s+Persister\s+struct/.test(code)) ?? '');
  const methods = declaring.flatMap((file) => methodsIn(file, fields));
  const callers = raft.map((text) => withoutComments(withoutPersister(text) ?? text)).join('\n');
  const clones = declared.some((code) => usualClone.test(code.replaceAll(/[\s;]/g, '')));
  const isUsual = (method: Method): boolean =>
    effectOf(method) === usualEffects[method.name] && (clones || !method.body.includes('clone('));
  const called = methods
    .filter(({ name }) => calledByLab.includes(name) || new RegExp(String.raw`\.\s*${name}\b`).test(callers))
    .filter((method) => !isUsual(method));
  const needed = new Set(called);
  for (const { name, uses, body } of needed) {
    if (/\b(?:os|ioutil)\.(?:Open|Create|ReadFile|WriteFile)/.test(body))
      throw new BridgeLimit(folder, `its Persister.${name} uses files of its own`, remedy);
    for (const method of methods) if (uses.includes(method.name)) needed.add(method);
    const extra = uses.find((used) => fields.has(used) && fields.get(used) === undefined);
    if (extra !== undefined)
      throw new BridgeLimit(
        folder,
        `its Persister.${name} uses the field ${extra}, which the lab does not save`,
        remedy,
      );
  }
  for (const [, field = ''] of callers.matchAll(/persister\.(\w+)\s*=(?!=)/gi))
    if (fields.has(field))
      throw new BridgeLimit(
        folder,
        `it assigns to Persister.${field}, which bypasses the lab's disk`,
        remedy,
      );
  const files = [...Map.groupBy(needed, ({ file }) => file)].map(([file, own]) => {
    const head = file.slice(0, declarationsOf(file)[0]?.start);
    const outer = own.filter((method) => called.includes(method));
    return withoutUnusedImports([head, ...outer.map(onPersister), ...own.map(onCopy)].join('\n'));
  });
  return { names: called.map(({ name }) => name), files };
}

const onPersister = ({ receiver, signature, body }: Method): string =>
  `func (raftLab *Persister)${signature} ${receiver}, raftLabSave := raftLab.raftLabEdit(); defer raftLabSave(); _ = ${receiver};${body}`;

/** Methods call each other on the same copy, so that their changes are saved together. */
const onCopy = ({ receiver, signature, body }: Method): string =>
  `func (${receiver} *raftLabFields)${signature}${body}`;

/** Maps each field of the struct to the course's name for it, or to undefined if the course has no such field. */
function fieldsIn(struct: string): Map<string, string | undefined> {
  const all = [...struct.matchAll(/[{;\n]\s*(\w+(?:\s*,\s*\w+)*)[ \t]+([^\s;}]+)/g)].flatMap(
    ([, names = '', type]) => names.split(/\s*,\s*/).map((name) => ({ name, text: `${name} ${type}` })),
  );
  const fields = new Map<string, string | undefined>(all.map(({ name }) => [name, undefined]));
  const patterns = { mu: /Mutex$/, raftstate: /state.* \[\]byte$/i, snapshot: /snap.* \[\]byte$/i };
  for (const [usual, pattern] of Object.entries(patterns)) {
    const found = all.filter(({ text }) => pattern.test(text));
    const field = found.find(({ name }) => name === usual) ?? found[0];
    if (field !== undefined) fields.set(field.name, usual);
  }
  return fields;
}

/** Leaves out the methods that copy the `Persister`, which only the tester calls. */
function methodsIn(file: string, fields: ReadonlyMap<string, string | undefined>): Method[] {
  return declarationsOf(file).flatMap(({ code }) => {
    const [head, receiver = '', signature = '', name = ''] = methodHead.exec(code) ?? [];
    if (head === undefined || /\bPersister\b/.test(signature)) return [];
    const member = new RegExp(String.raw`(?<=(?<![\w.])${receiver}\.)\w+`, 'g');
    const rest = code.slice(head.length);
    const body = rest.replaceAll(member, (used) => fields.get(used) ?? used);
    return { name, receiver, signature, body, uses: rest.match(member) ?? [], file };
  });
}

/** Returns a method's code without its locking, its white space and the names that do not matter. */
function effectOf({ name, receiver, signature, body }: Method): string {
  const parameters: readonly string[] = signature.match(/\w+(?=\s+\[\]byte)/g) ?? [];
  return (signature.replace(name, '') + body)
    .replaceAll(/(?<![\w.])\w+/g, (word) =>
      parameters.includes(word) ? `$${parameters.indexOf(word)}` : word,
    )
    .replaceAll(`${receiver}.`, '')
    .replaceAll(/(?:defer\s+)?mu\.R?(?:Lock|Unlock)\(\)|[\s;]/g, '')
    .replaceAll(/clone\((\$\d)\)/g, '$1');
}

/**
 * Removes `Persister` from a student's file, preserving line numbers and all other code. Returns undefined if the
 * file has no part of that struct.
 */
export function withoutPersister(text: string): string | undefined {
  const removed = declarationsOf(text).filter(({ names }) => /^(?:Make)?Persister$/.test(names.join()));
  return removed.length === 0 ? undefined : without(text, removed);
}

/** Removes the methods that the student's replace from a file of the lab's `Persister`. */
export function withoutMethods(text: string, names: readonly string[]): string {
  return without(
    text,
    declarationsOf(text).filter(({ code }) => names.includes(methodHead.exec(code)?.[3] ?? '')),
  );
}

/** Returns the limit if the compiler's errors may be due to the replacement of the student's `Persister`. */
export function persisterLimitIn(folder: string, output: string): BridgeLimit | undefined {
  const error = output
    .split('\n')
    .find((line) =>
      /raft-lab-persister\.go:\d|\.go:\d.*Persister(?: has no field or method|\) as | redeclared)/.test(line),
    );
  return error === undefined
    ? undefined
    : new BridgeLimit(folder, `it does not compile with the lab's Persister (${error.trim()})`, remedy);
}

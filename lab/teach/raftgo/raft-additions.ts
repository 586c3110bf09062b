/**
 * Carries over to the lab's Raft what a student has added to their own for the service: methods, exported fields, and
 * fields of `ApplyMsg`. The meaning of each comes from the student's code. One that depends on the design of that Raft
 * still compiles, but ends the run that needs it.
 */
import { declarationsOf, namesTakenFrom, token, withoutComments } from './go-source.ts';
import { missingMemberPrefix } from '../../sim/counterexamples/layer.ts';

export interface RaftAdditions {
  /** For each of the student's files: its methods, rewritten for the lab's Raft. */
  readonly methods: readonly string[];
  /** The declarations of the fields that `ApplyMsg` has beyond the skeleton's. */
  readonly messageFields: readonly string[];
  /** The statements that complete a `message` with a command, and one with a snapshot. */
  readonly onCommand: readonly string[];
  readonly onSnapshot: readonly string[];
  /** The student's names for the lab's fields that the service reads directly. */
  readonly exported: ReadonlyMap<string, string>;
  /** Set if the service reads who leads. */
  readonly leaderHint: LeaderHint | undefined;
}

/** The values of the field `leaderId` while no leader is known. Without `inNewTerm`, it keeps the last leader. */
interface LeaderHint {
  readonly atStart: number;
  readonly inNewTerm: number | undefined;
}

export interface StudentPackages {
  /** The files of the Raft's package, and those of `raftapi` if there is one. */
  readonly raft: readonly string[];
  readonly api: readonly string[];
  readonly service: readonly string[];
}

/** The lab's fields whose meaning the skeleton or the paper fixes, with the names that students give them. */
const usualFields = Object.entries({
  me: /^me$/i,
  peers: /^peers$/i,
  persister: /^persister$/i,
  currentTerm: /^cur(?:r|rent)?Term$/i,
  commitIndex: /^commit(?:t?ed)?(?:Index|Idx)$/i,
  lastApplied: /^lastApplied(?:Index|Idx)?$/i,
  snapshotIndex: /^(?:last(?:Included?|Snapshot)|snapshot(?:Last(?:Included?)?)?)(?:Index|Idx)$/i,
  leaderId: /^(?:cur(?:rent)?Leader(?:Id)?|leader(?:Id|Idx|Hint))$/i,
});

/** Expressions that mean the same in every Raft. `§` stands for the lab's Raft, and hides them from further rewriting. */
const idioms: readonly (readonly [RegExp, string])[] = [
  [/\brf\.\w*(?:state|role|status)\s*([=!]=)\s*(?:state|role|status)?_?leader\b/gi, '§role $1 leader'],
  [/\brf\.isLeader\b(?!\s*(?:\(|=[^=]))/gi, '(§role == leader)'],
  [/\brf\.(?:get)?last(?:Log|Entry|LogEntry)\(\)\.Term\b/gi, '§termAt(§lastIndex())'],
  [/\brf\.(logs?)\[len\(rf\.\1\)\s*-\s*1\]\.Term\b/gi, '§termAt(§lastIndex())'],
  [/\brf\.(?:get)?last(?:Log|Entry|LogEntry)\(\)\.Index\b/gi, '§lastIndex()'],
];

const skeletonMethods = /^(?:GetState|Start|Snapshot|CondInstallSnapshot|PersistBytes|Kill|killed)$/;
const skeletonFields = /^(?:Command(?:Valid|Index)?|Snapshot(?:Valid|Term|Index)?)$/;
const printLine = /^[ \t]*(?:\w+\.)*\w*(?:print|debug)\w*\(.*\)[ \t]*$/gim;
/** A service may tune its Raft's speed, on which no guarantee depends. */
const timingLine = /^[ \t]*rf\.\w*(?:heartbeat|election)(?:timeout|interval)\s*=[^=\n].*$/gim;
const changesState = /\brf\.\w+\s*(?:[-+]?=[^=]|\+\+|--)|&rf\.|\.Save\w*\(/;
/** Keeps a student's private method apart from the lab's of the same name. */
const helperPrefix = 'student_';

interface Method {
  readonly file: number;
  /** From after the name to the opening brace. */
  readonly signature: string;
  /** The rest, with `rf` as the receiver. */
  readonly body: string;
}

/** @param labCode the lab's Raft, whose own methods remain */
export function raftAdditions(student: StudentPackages, labCode: string): RaftAdditions {
  const raft = new StudentRaft(student.raft);
  const service = withoutComments(student.service.join('\n'));
  const required = structBody(student.api, 'Raft', 'interface');
  const called = [...raft.methods.keys()].filter(
    (name) =>
      /^[A-Z]/.test(name) &&
      !labCode.includes(`*Raft) ${name}(`) &&
      (uses(service, name) || new RegExp(String.raw`\b${name}\(`).test(required)),
  );
  const fields = fieldsOf(structBody([...student.raft, ...student.api], 'ApplyMsg'));
  const added = fields.filter(({ name }) => !skeletonFields.test(name));
  const statements = added
    .filter(({ name }) => uses(service, name))
    .map(({ name }) => fieldStatements(raft, name, fields));
  const onCommand = statements.flatMap((each) => each.onCommand ?? []);
  const methods = raft.carryOver(called, onCommand);
  const exported = new Map(
    raft.fields.flatMap(({ name }) => {
      const isRead = new RegExp(String.raw`\brf\.${name}\b(?!\s*(?:[-+]?=[^=]|\+\+))`).test(service);
      const own = isRead && /^[A-Z]/.test(name) ? raft.labField(name) : undefined;
      return own === undefined ? [] : [[own, name] as const];
    }),
  );
  const readsLeader = exported.has('leaderId') || [...methods, ...onCommand].join().includes('rf.leaderId');
  return {
    methods,
    messageFields: added.map(({ name, type }) => `${name} ${type}`),
    onCommand,
    onSnapshot: statements.flatMap((each) => each.onSnapshot ?? []),
    exported,
    leaderHint: readsLeader ? raft.leaderHint : undefined,
  };
}

const uses = (code: string, member: string): boolean => new RegExp(String.raw`\.${member}\b`).test(code);

const missing = (member: string): string => `panic("${missingMemberPrefix}${member}")`;

interface Field {
  readonly name: string;
  readonly type: string;
}

function structBody(files: readonly string[], name: string, kind = 'struct'): string {
  const code = withoutComments(files.join('\n'));
  const head = new RegExp(String.raw`\b${name}\s+${kind}\s*\{`).exec(code);
  return head === null ? '' : listAt(code, head.index + head[0].length, '').join('');
}

function fieldsOf(body: string): Field[] {
  return [...body.matchAll(/(?:^|;)[ \t]*(\w+(?:\s*,\s*\w+)*)[ \t]+([^;`\n]*[^;`\s])/gm)].flatMap(
    ([, names = '', type = '']) => names.split(/\s*,\s*/).map((name) => ({ name, type })),
  );
}

/** Returns the elements from an offset up to the bracket that closes their list. */
function listAt(code: string, offset: number, separator = ','): string[] {
  const [rest, elements] = [code.slice(offset), [] as string[]];
  let [depth, start] = [0, 0];
  for (const { 0: name, index } of rest.matchAll(token)) {
    depth += Number('({['.includes(name)) - Number(')}]'.includes(name));
    if (depth > 0 || (depth === 0 && name !== separator)) continue;
    elements.push(rest.slice(start, index).trim());
    start = index + 1;
    if (depth < 0) break;
  }
  return elements.filter((element) => element !== '');
}

class StudentRaft {
  readonly methods = new Map<string, Method>();
  readonly fields: readonly Field[];
  /** Each top-level declaration, with `rf` as the receiver of the Raft's methods. */
  readonly declarations: string[] = [];
  /** Undefined unless the student's field holds only the sender of a request, this server, or a number for nobody. */
  readonly leaderHint: LeaderHint | undefined;
  readonly #fileCount: number;

  constructor(files: readonly string[]) {
    this.#fileCount = files.length;
    this.fields = fieldsOf(structBody(files, 'Raft'));
    for (const [file, text] of files.entries())
      for (const { code } of declarationsOf(text)) {
        const [head = '', receiver, name, signature = ''] =
          /^func\s*\(\s*(\w+)[\s*]+Raft\s*\)\s*(\w+)((?:(?:interface|struct)\s*\{\}|[^{])*\{)/.exec(code) ??
          [];
        const own = new RegExp(String.raw`(?<![\w.])${receiver ?? 'rf'}\b`, 'g');
        const body = code.slice(head.length).replaceAll(own, 'rf');
        this.declarations.push(head + body);
        if (name !== undefined) this.methods.set(name, { file, signature, body });
      }
    this.leaderHint = this.#readLeaderHint();
  }

  /** Returns the lab's field with the meaning of the student's, if there is one. */
  labField(name: string): string | undefined {
    const locks = this.fields.filter(({ type }) => type.endsWith('Mutex')).map((field) => field.name);
    if (name === (locks.length === 1 ? locks[0] : locks.find((lock) => /^mu$/i.test(lock)))) return 'mu';
    const own = usualFields.find(([, pattern]) => pattern.test(name))?.[0];
    return own === 'leaderId' && this.leaderHint === undefined ? undefined : own;
  }

  /**
   * Rewrites code for the lab's Raft. Returns undefined if it changes the Raft's state, or needs more of it.
   * @param callers the methods that are being rewritten, which ends a recursion
   */
  translate(code: string, callers: readonly string[] = []): string | undefined {
    const quiet = code
      .replaceAll(printLine, '')
      .replaceAll(timingLine, '')
      .replaceAll(/(?<=\brf\.\w+\.)R(?=Lock\(|Unlock\()/g, '');
    if (changesState.test(quiet) || /(?<![\w.])rf\b(?!\.)/.test(quiet)) return undefined;
    const plain = idioms.reduce((text, [from, to]) => text.replaceAll(from, to), quiet);
    const members = new Map(namesTakenFrom('rf', [plain]).map((name) => [name, this.#member(name, callers)]));
    if ([...members.values()].includes(undefined)) return undefined;
    return plain.replaceAll(/(?<=\brf\.)\w+/g, (name) => members.get(name) ?? name).replaceAll('§', 'rf.');
  }

  /** Returns, for each file, the methods with these names, and the helpers that they and the statements call. */
  carryOver(names: readonly string[], statements: readonly string[]): string[] {
    const helpersIn = (code: string): string[] =>
      namesTakenFrom('rf', [code]).filter((name) => name.startsWith(helperPrefix));
    const texts = Array.from({ length: this.#fileCount }, () => '');
    const needed = new Set([...names, ...statements.flatMap(helpersIn)]);
    for (const name of needed) {
      const method = this.methods.get(name.replace(helperPrefix, ''));
      if (method === undefined) continue;
      const body = this.translate(method.body) ?? ` ${missing(`Raft.${name}`)} }`;
      texts[method.file] = `${texts[method.file] ?? ''}\nfunc (rf *Raft) ${name}${method.signature}${body}\n`;
      for (const helper of helpersIn(body)) needed.add(helper);
    }
    return texts;
  }

  #member(name: string, callers: readonly string[]): string | undefined {
    if (skeletonMethods.test(name)) return name;
    const method = this.methods.get(name);
    if (method === undefined) return this.labField(name);
    return callers.includes(name) || this.translate(method.body, [...callers, name]) === undefined
      ? undefined
      : helperPrefix + name;
  }

  #readLeaderHint(): LeaderHint | undefined {
    const field = this.fields.find(
      ({ name, type }) =>
        type === 'int' && usualFields.some(([own, pattern]) => own === 'leaderId' && pattern.test(name)),
    );
    if (field === undefined) return undefined;
    const assignment = new RegExp(String.raw`\brf\.${field.name}\s*=(?!=)\s*([^;\n]*)`, 'g');
    const values = this.declarations.flatMap((code) => {
      const isAtStart = /^func\s+\w/.test(code);
      const initial = isAtStart ? new RegExp(String.raw`\b${field.name}\s*:\s*([^,}\n]*)`).exec(code) : null;
      return [...code.matchAll(assignment), ...(initial === null ? [] : [initial])]
        .map(([, value = '']) => ({ isAtStart, value: value.trim() }))
        .filter(({ value }) => !/^(?:rf\.me|\w+\.Leader\w*)$/i.test(value))
        .map(({ value }) => ({ isAtStart, value: this.#numberOf(value) }));
    });
    if (values.some(({ value }) => Number.isNaN(value))) return undefined;
    return {
      atStart: values.find(({ isAtStart }) => isAtStart)?.value ?? 0,
      inNewTerm: values.find(({ isAtStart }) => !isAtStart)?.value,
    };
  }

  /** Returns the value of a literal or a constant, or NaN. */
  #numberOf(value: string): number {
    if (!/^[A-Z_a-z]\w*$/.test(value)) return Number(value);
    const constants = this.declarations.filter((code) => code.startsWith('const')).join('\n');
    return Number(new RegExp(String.raw`\b${value}(?: +int)?\s*=\s*(-?\d+)\s*$`, 'm').exec(constants)?.[1]);
  }
}

const entryTerm = 'rf.termAt(rf.lastApplied)';

/** A field that the student's Raft leaves empty in a kind of message stays empty. */
function fieldStatements(
  raft: StudentRaft,
  name: string,
  fields: readonly Field[],
): Partial<Record<'onCommand' | 'onSnapshot', string>> {
  const isShared = raft.declarations.some(
    (code) =>
      /^type\s+(?!ApplyMsg\b)/.test(code) && new RegExp(String.raw`^[\w\s,]*\b${name}\b`, 'm').test(code),
  );
  const values = raft.declarations.flatMap((code) => valuesIn(code, name, fields, isShared));
  const meanings = new Set(
    values.filter(({ hasCommand }) => hasCommand).map(({ value, code }) => meaningOf(raft, value, code)),
  );
  const [meaning] = meanings;
  const unknown = missing(`ApplyMsg.${name}`);
  return {
    ...(meanings.size > 0 && {
      onCommand: meanings.size === 1 && meaning !== undefined ? `message.${name} = ${meaning}` : unknown,
    }),
    ...(values.some(({ hasCommand }) => !hasCommand) && { onSnapshot: unknown }),
  };
}

/**
 * Returns the values that a declaration gives to a field of `ApplyMsg`, and whether each message may hold a command.
 * @param isShared whether another struct has a field of this name
 */
function valuesIn(code: string, name: string, fields: readonly Field[], isShared: boolean) {
  const literals = [...code.matchAll(/\bApplyMsg\s*\{/g)].flatMap(({ 0: head, index }) => {
    const pairs = new Map(
      listAt(code, index + head.length).map((element, at) => {
        const [, key = fields[at]?.name, value = element] = /^(\w+)\s*:\s*([^]*)/.exec(element) ?? [];
        return [key, value];
      }),
    );
    const value = pairs.get(name);
    const isValid = pairs.get('CommandValid') ?? (uses(code, 'CommandValid') ? 'true' : 'false');
    return value === undefined ? [] : { value, code, hasCommand: isValid !== 'false' };
  });
  const isMessage = (variable: string): boolean =>
    !isShared || new RegExp(String.raw`\b${variable}\b[\s:=&*]+(?:new\()?(?:\w+\.)?ApplyMsg\b`).test(code);
  const hasCommand = /\bCommandValid\b(?!\s*[:=]\s*false)/.test(code) || !/snapshot/i.test(code);
  // In an assignment to several variables, the value is the whole list, which has no meaning.
  const assignments = code.matchAll(
    new RegExp(String.raw`(\w*)\]?\.${name}\b[\w\t ,.]*?=(?!=)([^;\n]*)`, 'g'),
  );
  return [
    ...literals,
    ...[...assignments].flatMap(([, variable = '', value = '']) =>
      isMessage(variable) ? { value: value.trim(), code, hasCommand } : [],
    ),
  ];
}

/** @param code the declaration in which the value is computed */
function meaningOf(raft: StudentRaft, value: string, code: string): string | undefined {
  if (/^(?:true|false)$/.test(value)) return value;
  if (/^\w+$/.test(value)) {
    const [only, ...others] = code.matchAll(
      new RegExp(String.raw`(?<![\w.]|,\s*)${value}\s*:?=(?!=)([^;\n]*)`, 'g'),
    );
    return only?.[1] === undefined || others.length > 0 ? undefined : meaningOf(raft, only[1].trim(), '');
  }
  // The term of an element, of a variable, or of what a method finds at an index.
  if (
    /^(?:(?!rf\.|args\.|reply\.)\w+|[\w.]+(?:\[.+\]|\(.+\)))\.Term$|^rf\.[\w.]*term\w*\([^,]+\)$/i.test(value)
  )
    return entryTerm;
  const translated = raft.translate(value);
  const hasVariable = /(?<![\w.])(?!rf\b|leader\b)[A-Z_a-z]/.test(translated ?? '');
  return hasVariable ? undefined : translated;
}

/** Reads a student's `Raft` type, and rewrites its methods for the lab's Raft. */
import { type Field, fieldsOf, structBody } from './go-members.ts';
import { declarationsOf, namesTakenFrom } from './go-source.ts';
import { missingMemberPrefix } from '../../sim/counterexamples/layer.ts';

/** The values of the field `leaderId` while no leader is known. Without `inNewTerm`, it keeps the last leader. */
export interface LeaderHint {
  readonly atStart: number;
  readonly inNewTerm: number | undefined;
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

/** Returns the statement that stands for a member which the lab's Raft cannot offer. */
export const missing = (member: string): string => `panic("${missingMemberPrefix}${member}")`;

export class StudentRaft {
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

/** Records which lines of your Raft run, and which of them change its state. The lab asks for this after a failure. */
import type { Entry, Snapshot } from '../plumbing/types.ts';

interface Change {
  variable: string;
  value: string;
  stack: string;
}

type Fields = Record<string, unknown>;

/** The state of the paper's Figure 2, if it has the names of the tutorial. */
function stateOf({ currentTerm, votedFor, role, commitIndex, log, snapshot }: Fields): Fields {
  return {
    term: currentTerm,
    vote: votedFor,
    role,
    commit: commitIndex,
    log: Array.isArray(log) ? `${log.length} ${(log.at(-1) as Entry | undefined)?.term ?? 0}` : undefined,
    snapshot: (snapshot as Snapshot | null | undefined)?.index,
  };
}

export class Tracer {
  readonly #fields: Fields = {};
  readonly #values = new Map<string, unknown>();
  readonly #lines: string[] = [];
  readonly #changes: Change[] = [];
  #lastStack = '';

  /** Makes each access to a field of `raft` call `visit`. */
  watch(raft: object): void {
    for (const [name, value] of Object.entries(raft)) {
      this.#fields[name] = value;
      Object.defineProperty(raft, name, {
        get: () => {
          this.visit();
          return this.#fields[name];
        },
        set: (next: unknown) => {
          this.visit();
          this.#fields[name] = next;
          this.#noteChanges();
        },
      });
    }
    this.#noteChanges();
  }

  /** Notes that the caller's line runs, and returns its stack. */
  visit(): string {
    this.#noteChanges();
    const frames = new Error().stack?.matchAll(/([\w.-]+\.ts)(?:\?\d+)?:(\d+)/g) ?? [];
    const stack = Array.from(frames, ([, file, line]) => `${file}:${line}`).join(' ');
    if (stack !== this.#lastStack) this.#lines.push(stack);
    this.#lastStack = stack;
    return stack;
  }

  /** Returns what has happened since the last call. */
  take(): object {
    this.#noteChanges();
    this.#lastStack = '';
    return { lines: this.#lines.splice(0), changes: this.#changes.splice(0) };
  }

  /** A change in place, such as `log.push`, is noticed late. It belongs to the last line that was seen. */
  #noteChanges(): void {
    for (const [variable, value] of Object.entries(stateOf(this.#fields))) {
      if (Object.is(value, this.#values.get(variable))) continue;
      this.#values.set(variable, value);
      this.#changes.push({ variable, value: String(value), stack: this.#lastStack });
    }
  }
}

/**
 * Records the statements that your Raft runs, and what each of them changes. After a failure, the lab replays the test
 * with a copy of your code that calls these methods.
 */
import { Copy, outline, type Write } from './fields.ts';

/** An event reports only its first statements. */
const REPORTED_MAX = 2_000;
const STATEMENTS_MAX = 100_000;

interface Statement {
  /** As in "raft.ts:12". */
  line: string;
  /** Undefined if it is not reported. */
  position: number | undefined;
  mayWrite: boolean;
}

export class Tracer {
  /** The current statement of each function that has not returned. */
  readonly #stack: (Statement | undefined)[] = [undefined];
  #statements: string[] = [];
  #writes: (Write & { position: number | undefined })[] = [];
  #returns: { position: number; value: unknown }[] = [];
  #count = 0;
  #hasCompared = false;
  #fields: Copy | undefined;
  #thrown: { error: unknown; position: number | undefined } | undefined;

  /** Relates an effect to the current statement. */
  get cause(): object {
    const statement = this.#stack.at(-1);
    return { stack: statement?.line, position: statement?.position };
  }

  get threwAt(): number | undefined {
    return this.#thrown?.position;
  }

  /** A `return` assigns its value to this. */
  set result(value: unknown) {
    const position = this.#stack.at(-1)?.position;
    if (position !== undefined) this.#returns.push({ position, value: outline(value) });
  }

  watch(raft: object): void {
    if (this.#fields !== undefined) return;
    this.#fields = new Copy(raft);
    for (const [name, value] of Object.entries(this.#fields.toJSON() as Record<string, unknown>))
      this.#writes.push({ path: [name], value, position: undefined });
  }

  statement(line: string, mayWrite: boolean): void {
    this.#compare();
    if (++this.#count > STATEMENTS_MAX) throw new RangeError(`stopped after ${STATEMENTS_MAX} statements`);
    const position = this.#count <= REPORTED_MAX ? this.#statements.length : undefined;
    if (position !== undefined) this.#statements.push(`${line} ${Math.max(0, this.#stack.length - 2)}`);
    this.#stack[this.#stack.length - 1] = { line, position, mayWrite };
  }

  condition(value: unknown): unknown {
    const position = this.#stack.at(-1)?.position;
    if (position !== undefined)
      this.#statements[position] = `${this.#statements[position]} ${Boolean(value)}`;
    return value;
  }

  enter(): void {
    this.#compare();
    this.#stack.push(undefined);
  }

  /** Each function that an exception leaves calls this. The first is the one that threw it. */
  threw(error: unknown): unknown {
    if (this.#thrown?.error !== error) this.#thrown = { error, position: this.#stack.at(-1)?.position };
    return error;
  }

  leave(): void {
    this.#compare();
    this.#stack.pop();
  }

  /** Returns what has happened since the last call. */
  take(): { statements: string[]; writes: Write[]; returns: object[] } {
    this.#compare();
    // What the quick comparisons have missed gets no line.
    if (this.#hasCompared || this.#count === 0 || this.#count > REPORTED_MAX) this.#note(undefined);
    const trace = { statements: this.#statements, writes: this.#writes, returns: this.#returns };
    [this.#statements, this.#writes, this.#returns, this.#count, this.#hasCompared] = [[], [], [], 0, false];
    this.#stack.splice(0, Infinity, undefined);
    return trace;
  }

  /** Runs code without reporting its statements. */
  untraced<Result>(work: () => Result): Result {
    this.#count = REPORTED_MAX;
    try {
      return work();
    } finally {
      this.#count = 0;
    }
  }

  #compare(): void {
    const statement = this.#stack.at(-1);
    if (statement?.mayWrite === true && this.#count <= REPORTED_MAX) this.#note(statement.position);
  }

  #note(position: number | undefined): void {
    this.#hasCompared = true;
    const writes: Write[] = [];
    this.#fields?.update(position !== undefined, writes);
    for (const write of writes) this.#writes.push({ ...write, position });
  }
}

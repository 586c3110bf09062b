/**
 * Builds small runs for tests. Events may be added in any order, with times in milliseconds, and are sorted
 * into a history.
 */
import {
  historyEventSchema,
  type HistoryEvent,
  type Phase,
  type Status,
  type LinkRule,
  type NodeId,
} from '../../formats/history/history.ts';
import { planSchema, type Fault, type Plan } from '../../formats/plan/plan.ts';
import { factsOf, type Facts } from '../facts/facts.ts';

type Stage = 'begins' | 'in-force' | 'ends' | 'over' | 'failed' | 'skipped';
type Outcome = 'ok' | 'fail' | 'info' | 'open';

interface Call {
  readonly process: number;
  readonly key?: string;
  readonly node?: NodeId;
  readonly from: number;
  readonly to: number;
  readonly outcome?: Outcome;
  readonly error?: string;
  /** The node and result of each attempt of a retried operation, for example `n1 timeout`. */
  readonly attempts?: readonly string[];
}

interface Change {
  readonly from: readonly NodeId[];
  readonly to: readonly NodeId[];
  readonly learners?: readonly NodeId[];
  readonly learnersBefore?: readonly NodeId[];
  readonly at?: NodeId;
  readonly outcome?: Outcome;
  readonly error?: string;
  readonly goal?: number;
  readonly onTopOf?: number;
  /** The configuration in the response, if it differs from the requested one. */
  readonly answer?: Record<string, unknown> | null;
}

type Body = Record<string, unknown> & { readonly process: number | 'nemesis' | 'observer' | 'operator' };

export class RunBuilder {
  readonly plan: Plan;
  readonly #events: { readonly ms: number; readonly body: Body }[] = [];
  #requests = 0;

  constructor(plan: Partial<Plan> = {}) {
    const nodes = plan.nodes ?? ['n1', 'n2', 'n3'];
    this.plan = planSchema.parse({
      version: 1,
      seed: 7,
      nodes,
      voters: nodes,
      durationMs: 60_000,
      heartbeatMs: 50,
      electionMs: [150, 300],
      snapshotEntries: 100,
      requestTimeoutMs: 2_000,
      recoverWithinMs: 5_000,
      workload: { name: 'registers', rate: 100, concurrency: 5, keys: 2 },
      schedule: [],
      coverage: [],
      ...plan,
    });
  }

  phase(ms: number, value: Phase): this {
    return this.#observe(ms, { f: 'phase', value });
  }

  /** Starts the first incarnation of every node. */
  allUp(ms: number): this {
    for (const node of this.plan.nodes) this.life(ms, node, 'up', 1);
    return this;
  }

  life(ms: number, node: NodeId, state: 'up' | 'down', life: number): this {
    return this.#observe(ms, { f: 'life', node, value: { life, state } });
  }

  status(
    ms: number,
    node: NodeId,
    status: Partial<Status>,
    poll: { readonly asked?: number; readonly life?: number } = {},
  ): this {
    const whole = { id: node, role: 'follower', term: 1, leader: null, features: [], ...status };
    const asked = nanoseconds(poll.asked ?? ms - 1);
    return this.#observe(ms, { f: 'status', node, value: { life: poll.life ?? 1, asked, status: whole } });
  }

  /** Adds an arbitrary observer event. */
  observe(ms: number, body: Record<string, unknown>): this {
    return this.#observe(ms, body);
  }

  lag(ms: number, lagMs: number): this {
    return this.#observe(ms, { f: 'lag', value: { ms: lagMs } });
  }

  cutOff(ms: number, cut: readonly NodeId[]): this {
    return this.#observe(ms, { f: 'cut-off', value: { cut } });
  }

  read(value: string | null, call: Call): this {
    return this.#call('read', null, value, call);
  }

  write(value: string, call: Call): this {
    return this.#call('write', value, value, call);
  }

  append(value: string, call: Call): this {
    return this.#call('append', value, value, call);
  }

  /** Says that the node's reads in this interval followed a newer write. */
  readBack(from: number, to: number, node: NodeId, fields: { readonly isBehind?: boolean } = {}): this {
    const value = { since: nanoseconds(from), keys: 1, unread: 0, asLeader: false, ...fields };
    return this.#observe(to, { f: 'read-back', node, value });
  }

  cas(from: string | null, to: string, swapped: boolean, call: Call & { readonly value?: string }): this {
    const result = call.value === undefined ? { swapped } : { swapped, value: call.value };
    return this.#call('cas', { from, to }, result, call);
  }

  stage(
    ms: number,
    step: string,
    stage: Stage,
    fault: Fault,
    did: {
      readonly nodes?: readonly NodeId[];
      readonly rules?: readonly LinkRule[];
      readonly reason?: string;
    } = {},
  ): this {
    const { nodes = [], rules = [], ...rest } = did;
    const body: Body = {
      process: 'nemesis',
      type: 'info',
      f: fault.kind,
      value: { step, stage, fault, nodes, rules, ...rest },
    };
    this.#events.push({ ms, body });
    return this;
  }

  /** Adds the four nemesis events of a plan step. Injecting and healing the fault take 10 ms each. */
  step(
    from: number,
    to: number,
    step: string,
    fault: Fault,
    did: { readonly nodes?: readonly NodeId[]; readonly rules?: readonly LinkRule[] } = {},
  ): this {
    return this.stage(from, step, 'begins', fault)
      .stage(from + 10, step, 'in-force', fault, did)
      .stage(to, step, 'ends', fault, did)
      .stage(to + 10, step, 'over', fault, did);
  }

  /** Adds a membership change that is requested at `from` and completes at `to`. */
  change(from: number, to: number, change: Change): this {
    this.#requests += 1;
    const { at: node = 'n1', outcome = 'ok', error, goal = this.#requests, onTopOf = 0 } = change;
    const wanted = { voters: change.to, learners: change.learners ?? [] };
    const value = {
      step: 'c',
      goal,
      request: this.#requests,
      onTopOf,
      from: { voters: change.from, learners: change.learnersBefore ?? [] },
      to: wanted,
    };
    const line = { process: 'operator', f: 'change-membership', node } as const;
    this.#events.push({ ms: from, body: { ...line, type: 'invoke', value } });
    if (outcome === 'open') return this;
    const response =
      change.answer === undefined ? { index: onTopOf + 10, ...wanted, joint: null } : change.answer;
    const completed = outcome === 'ok' && response !== null ? { ...value, answer: response } : value;
    const errorField = error === undefined ? {} : { error };
    this.#events.push({ ms: to, body: { ...line, type: outcome, value: completed, ...errorField } });
    return this;
  }

  /** Adds a successful leadership transfer to the node `to`. */
  transfer(ms: number, to: NodeId): this {
    this.#requests += 1;
    const value = { step: 't', goal: this.#requests, request: this.#requests, to };
    const line = { process: 'operator', f: 'transfer-leadership', node: 'n1', value } as const;
    this.#events.push(
      { ms, body: { ...line, type: 'invoke' } },
      { ms: ms + 10, body: { ...line, type: 'ok' } },
    );
    return this;
  }

  build(): Facts {
    return factsOf({ plan: this.plan, history: this.history });
  }

  get history(): HistoryEvent[] {
    return this.#events
      .toSorted((a, b) => a.ms - b.ms)
      .map(({ ms, body }, index) => ({ index, time: nanoseconds(ms), ...body }))
      .map((event): HistoryEvent => historyEventSchema.parse(event));
  }

  #observe(ms: number, body: Record<string, unknown>): this {
    this.#events.push({ ms, body: { process: 'observer', type: 'info', ...body } });
    return this;
  }

  #call(f: 'read' | 'write' | 'cas' | 'append', input: unknown, output: unknown, call: Call): this {
    const { process, key = 'x', node = 'n1', from, to, outcome = 'ok', error, attempts } = call;
    const line = { process, f, key, node };
    this.#events.push({ ms: from, body: { ...line, type: 'invoke', value: input } });
    if (outcome === 'open') return this;
    const value = outcome === 'ok' ? output : input;
    const errorField = error === undefined ? {} : { error };
    const sent = attempts?.map((attempt) => {
      const [target = '', ...result] = attempt.split(' ');
      return { node: target, time: nanoseconds(from), result: result.join(' ') };
    });
    this.#events.push({
      ms: to,
      body: { ...line, type: outcome, value, ...errorField, ...(sent && { attempts: sent }) },
    });
    return this;
  }
}

function nanoseconds(ms: number): number {
  return Math.round(ms * 1_000_000);
}

/** Returns the link rules that partition two groups of nodes in both directions. */
export function cutBetween(
  left: readonly NodeId[],
  right: readonly NodeId[],
  kind: 'close' | 'black-hole' | 'hold' = 'black-hole',
): LinkRule[] {
  return left.flatMap((a) =>
    right.flatMap((b) => [
      { flow: { from: a, to: b }, effect: { kind } },
      { flow: { from: b, to: a }, effect: { kind } },
    ]),
  );
}

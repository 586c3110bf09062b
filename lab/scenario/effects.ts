/**
 * Finds the lines that can have no effect, such as a `heal` without a network fault. Which nodes a name stands for is
 * known only in a run. So a fault counts as active here until a line has certainly ended it.
 */
import { affectsLinks, affectsProcesses, isRequest, pausesNodes, restartsNodes } from './fault-traits.ts';
import type { Fault } from './fault.ts';
import { isNumberedNode } from './node-ids.ts';
import type { Action, ActionOf } from './actions/action.ts';
import type { Nodes } from './line.ts';

const withoutFault = {
  heal: 'no network fault is active',
  restart: 'no node is down; to restart running nodes, name them, as in "restart all"',
  resume: 'no node is paused',
  'start-clients': 'the clients are not stopped',
  end: 'no fault is active',
};

const leadsAlready = 'the leader leads already; to hand over, name another node';

export type Ending = keyof typeof withoutFault;

/** Returns the verb that ends the fault. `end` ends any, and a request needs none. */
export function endingOf(fault: Fault): Ending | undefined {
  if (isRequest(fault)) return undefined;
  if (affectsLinks(fault)) return 'heal';
  if (restartsNodes(fault)) return 'restart';
  if (pausesNodes(fault)) return 'resume';
  return fault.kind === 'rest' ? 'start-clients' : 'end';
}

/** The active faults that one verb ends. */
interface Active {
  /** The lines that began them. */
  readonly byTarget: Map<Nodes, Set<Action>>;
  /** Includes every word of their targets. */
  readonly words: Set<string>;
  hasOnlyIds: boolean;
}

export class Effects {
  /** See `Scenario`. */
  endsFaultsPartly = false;
  readonly #active = new Map<Ending | undefined, Active>();
  readonly #labelled = new Map<string, ActionOf<'inject'>[]>();
  /** What earlier lines have left to wait for, or to release. */
  readonly #pending = new Set<'request' | 'operations' | 'messages' | 'goroutines'>();
  /** Whether a line has cut links and restored them itself, and no `heal` has followed. */
  #hasHealedItself = false;

  /** Whether the action is a `heal` that only states what an `elect` or a `fall-behind` has already done. */
  isImplied(action: Action): boolean {
    return (
      action.kind === 'heal' &&
      action.nodes === undefined &&
      this.#hasHealedItself &&
      !this.#active.has('heal')
    );
  }

  /** Takes the next action. Returns why it has no effect, or undefined if it may have one. */
  add(action: Action, isOptional: boolean): string | undefined {
    if (action.kind === 'heal' && action.nodes === undefined) this.#hasHealedItself = false;
    switch (action.kind) {
      case 'elect':
        this.#hasHealedItself = true;
        return undefined;
      case 'inject':
        // After `try`, the nodes are still isolated when the next line runs.
        if (action.fault.kind === 'fall-behind') this.#hasHealedItself = !isOptional;
        return this.#begin(action);
      case 'stall':
        this.#pending.add('goroutines');
        return undefined;
      case 'resume':
        return this.#pending.has('goroutines') ? undefined : this.#endOn(action);
      case 'heal':
      case 'restart':
      case 'start-clients':
        return this.#endOn(action);
      case 'end':
        return this.#endLabelled(action);
      case 'quiet':
        this.#active.clear();
        return undefined;
      case 'perform':
      case 'send':
        this.#pending.add('operations');
        return undefined;
      case 'call':
      case 'run-round-trips':
        if (action.interference?.how === 'hold') this.#pending.add('messages');
        return undefined;
      case 'release':
        return this.#pending.delete('messages') ? undefined : 'no message is held';
      case 'wait':
        if (action.until === 'responses' && !this.#pending.has('operations'))
          return 'no earlier line sends an operation';
        return action.until === 'done' && !this.#pending.has('request')
          ? 'no earlier line requests a membership change, a snapshot or a transfer'
          : undefined;
      default:
        return undefined;
    }
  }

  #begin(action: ActionOf<'inject'>): string | undefined {
    const { fault, label } = action;
    const ending = endingOf(fault);
    if (ending === undefined) {
      this.#pending.add('request');
      return fault.kind === 'transfer' && fault.target === 'leader' ? leadsAlready : undefined;
    }
    const active: Active = this.#active.get(ending) ?? {
      byTarget: new Map(),
      words: new Set(),
      hasOnlyIds: true,
    };
    this.#active.set(ending, active);
    for (const target of partsOf(fault))
      active.byTarget.set(target, (active.byTarget.get(target) ?? new Set<Action>()).add(action));
    for (const word of fault.target.split('+')) {
      active.words.add(word);
      active.hasOnlyIds &&= isNumberedNode(word);
    }
    if (label !== undefined) {
      const labelled = this.#labelled.get(label) ?? [];
      labelled.push(action);
      this.#labelled.set(label, labelled);
    }
    return undefined;
  }

  #endOn({ kind, nodes }: ActionOf<Exclude<Ending, 'end'>>): string | undefined {
    if (nodes === undefined) return this.#active.delete(kind) ? undefined : withoutFault[kind];
    const active = this.#active.get(kind);
    if (kind === 'restart' && this.#active.has('resume')) this.endsFaultsPartly = true;
    if (active === undefined) return kind === 'restart' ? undefined : withoutFault[kind];
    const words = nodes.split('+');
    if (kind === 'restart' || kind === 'resume')
      this.endsFaultsPartly ||= words.some((word) => !active.byTarget.has(word));
    for (const target of [nodes, ...words]) active.byTarget.delete(target);
    if (active.byTarget.size === 0) this.#active.delete(kind);
    const unaffected = words.find(
      (word) => active.hasOnlyIds && isNumberedNode(word) && !active.words.has(word),
    );
    return kind === 'restart' || unaffected === undefined
      ? undefined
      : `no such fault has the target ${unaffected}`;
  }

  #endLabelled({ labels }: ActionOf<'end'>): string | undefined {
    if (labels === undefined) {
      const reason = this.#active.size === 0 ? withoutFault.end : undefined;
      this.#active.clear();
      return reason;
    }
    let reason: string | undefined;
    for (const label of labels) {
      const wereActive = (this.#labelled.get(label) ?? []).map((action) => this.#remove(action));
      this.#labelled.delete(label);
      if (!wereActive.includes(true))
        reason ??= `no active fault has the label ${label}; give it one with "as"`;
    }
    return reason;
  }

  /** Returns whether the line's fault was active. */
  #remove(action: ActionOf<'inject'>): boolean {
    const ending = endingOf(action.fault);
    const byTarget = this.#active.get(ending)?.byTarget;
    if (byTarget === undefined) return false;
    const ended = partsOf(action.fault).filter((target) => byTarget.get(target)?.delete(action) === true);
    for (const target of ended) if (byTarget.get(target)?.size === 0) byTarget.delete(target);
    if (byTarget.size === 0) this.#active.delete(ending);
    return ended.length > 0;
  }
}

/** Whether the fault can end node by node. File damage waits until it is the only fault, so it stays whole. */
export function isDivisible(fault: Fault): boolean {
  return affectsProcesses(fault) && fault.kind !== 'corrupt';
}

/** Returns the parts of a fault's target that can end separately. */
export function partsOf(fault: Fault): Nodes[] {
  return isDivisible(fault) ? fault.target.split('+') : [fault.target];
}

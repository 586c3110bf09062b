/** How the asking of a question can end before its last line. */
import { NodeStartError } from '../cluster/cluster.ts';
import { EndpointError } from '../systems/endpoint.ts';
import type { RaftRuleName } from '../verdict/rules/raft-rules.ts';

/** The node broke a rule: a message or an answer of its own shows it. */
export class RuleBreach extends Error {
  override readonly name = 'RuleBreach';
  readonly expected: string;
  readonly seen: string;
  /** The rule that was broken, if it is another than the one that was asked. */
  readonly rule: RaftRuleName | undefined;

  constructor(expected: string, seen: string, rule?: RaftRuleName) {
    super(`expected ${expected}, saw ${seen}`);
    this.expected = expected;
    this.seen = seen;
    this.rule = rule;
  }
}

/** The rule by which a right node takes a step. Undefined if it may have a reason not to. */
export type OwedRule = RaftRuleName | undefined;

/** The situation that the question is about did not come about. This says nothing about the rule of the question. */
export class NotSetUp extends Error {
  override readonly name = 'NotSetUp';
  /** The event that did not happen, as in "n1 leads". */
  readonly step: string;
  readonly seen: string;
  /** Given only if the lab has done all that the node needs for this step, and has waited for long. */
  readonly owed: OwedRule;

  /** Both, as a clause. */
  get why(): string {
    return `${this.step}; ${this.seen}`;
  }

  constructor(step: string, seen: string, owed?: OwedRule) {
    super(`could not be set up: ${step}; ${seen}`);
    this.step = step;
    this.seen = seen;
    this.owed = owed;
  }
}

/** The question does not concern this node, which is free to do otherwise. */
export class NotApplicable extends Error {
  override readonly name = 'NotApplicable';
}

/** The scene has ended, and with it everything that still waits in it. */
export class SceneOver extends Error {
  override readonly name = 'SceneOver';
}

/** The node does not run, or does not answer. */
export function isSilence(error: unknown): error is EndpointError | NodeStartError {
  return error instanceof EndpointError || error instanceof NodeStartError;
}

/** Whether a step comes about. Other errors than `NotSetUp` are passed on. */
export async function comesAbout(step: Promise<unknown>): Promise<boolean> {
  try {
    await step;
    return true;
  } catch (error) {
    if (error instanceof NotSetUp) return false;
    throw error;
  }
}

/** For work in the background: the scene meets a broken rule by itself, and its end ends that work. */
export function leaveToScene(error: unknown): void {
  if (!(error instanceof RuleBreach || error instanceof SceneOver)) throw error;
}

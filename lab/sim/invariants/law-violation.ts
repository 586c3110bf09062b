import type { Law } from '../../check/invariants/law.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { BrokenRule } from '../../check/invariants/breach.ts';

/**
 * Takes a law that a node breaks, if it does. It may throw `LawViolation` to end the node, or let it go on: then
 * the laws report the law again after each step that still breaks it.
 */
export type ReportLaw = (node: NodeId, broken: BrokenRule | undefined) => void;

/** Ends the node that broke a law. */
export class LawViolation extends Error {
  override readonly name = 'LawViolation';
  readonly law: Law;

  constructor(law: Law, message: string) {
    super(message);
    this.law = law;
  }
}

import type { NodeId } from '../formats/history/history.ts';
import type { ProblemType } from './problem-types.ts';

/** Thrown by an adapter if a request has definitely not taken effect and never will. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
  readonly type: ProblemType;
  readonly leader: NodeId | undefined;

  constructor(type: ProblemType, message: string, leader?: NodeId) {
    super(message);
    this.type = type;
    this.leader = leader;
  }
}

/** Sums up what the episodes of a search have reached, according to their histories. */
import type { Facts } from '../../check/facts/facts.ts';
import { injectedSteps } from '../../check/facts/steps.ts';
import { addSurvived, describeSurvived, survivedIn, type Survived } from '../../check/survived.ts';
import { countOf } from '../../support/count-of.ts';
import type { StageResult } from '../result.ts';

export class Reach {
  readonly #sizes = new Set<number>();
  readonly #faults = new Map<string, number>();
  #survived: Survived | undefined;

  add(facts: Facts): void {
    this.#survived = addSurvived(this.#survived, survivedIn(facts));
    this.#sizes.add(facts.plan.voters.length);
    for (const { fault } of injectedSteps(facts.steps))
      this.#faults.set(fault.kind, (this.#faults.get(fault.kind) ?? 0) + 1);
  }

  survived(operations: number): StageResult['survived'] {
    if (this.#survived === undefined) return undefined;
    const sizes = new Intl.ListFormat('en-GB').format([...this.#sizes].toSorted((a, b) => a - b).map(String));
    const faults = [...this.#faults]
      .toSorted(([, a], [, b]) => b - a)
      .map(([kind, count]) => `${kind} ${count}`);
    return {
      counts: this.#survived,
      text: `The search ran ${countOf(operations, 'operation')} on clusters of size ${sizes}, and survived ${describeSurvived(this.#survived)}. Faults by kind: ${faults.join(', ') || 'none'}.`,
    };
  }
}

import { RuleBreach } from '../harness/outcome.ts';
import type { Mistake } from '../reproducer/reproducer.ts';

/** A mistake that shows in whichever order the lab hears the messages of the node: on a busy machine, too. */
export class ProvedMistake extends RuleBreach {
  readonly mistake: Mistake;

  constructor(mistake: Mistake, expected: string, seen: string) {
    super(expected, seen);
    this.mistake = mistake;
  }
}

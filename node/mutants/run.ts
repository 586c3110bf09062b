/** Entry point of a mutant process: `run.ts NAME` is the equivalent of `main.ts` for the mutant NAME. */
import { referenceComposition, runNode } from '../index.ts';
import { compose } from './mutant.ts';
import { mutants } from './mutants.ts';

const [, , name] = process.argv;
const mutant = mutants.find((each) => each.name === name);
if (mutant === undefined) {
  throw new Error(`Unknown mutant "${name ?? ''}". See node/mutants/mutants.ts for the list.`);
}
void runNode(compose(mutant, referenceComposition));

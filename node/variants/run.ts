/** Entry point of a process with variants: `run.ts A,B` is the equivalent of `main.ts` for the variants A and B. */
import { referenceComposition, runNode } from '../index.ts';
import { compose } from '../mutants/mutant.ts';
import { combine } from './variants.ts';

const [, , names = ''] = process.argv;
void runNode(compose(combine(names.split(',')), referenceComposition));

/** Entry point of the reference node. */
import { referenceComposition, runNode } from './index.ts';

void runNode(referenceComposition);

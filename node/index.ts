/** The components of the reference node, and a function that runs them as a process. */
export { referenceComposition } from './runtime/composition.ts';
export { runNode } from './runtime/run.ts';

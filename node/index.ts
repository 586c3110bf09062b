/** The public API of the reference node: its components, and a function that runs them as a process. */
export { type OwnComposition as Composition, referenceComposition } from './runtime/composition.ts';
export { runNode } from './runtime/run.ts';

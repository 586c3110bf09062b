/**
 * The `kind` of the `limit` event for a node of course code that exited because the lab's own Go code cannot
 * support its design.
 */
export const unsupportedDesign = 'unsupported-design';

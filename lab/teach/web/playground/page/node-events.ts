/**
 * A browser stub for `node:events`. The function is a no-op, because browsers do not limit the number of listeners
 * on an `AbortSignal`.
 */
export const setMaxListeners = (): void => undefined;

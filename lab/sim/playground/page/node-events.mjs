/** A browser stub for `node:events`. Browsers do not limit the number of listeners on a signal. */
export const setMaxListeners = () => undefined;

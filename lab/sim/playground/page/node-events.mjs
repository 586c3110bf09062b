/** In the place of Node's module in a browser, which does not count the listeners of a signal. */
export const setMaxListeners = () => undefined;

/** `Call` returns false after this long without a response, as it does over TCP. */
export const responseTimeoutMs = 2_200;
/** The node contract gives a node this long to start. */
export const startMsMax = 10_000;

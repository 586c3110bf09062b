/** The indexes in the array that the timer shares with its thread. `wait` numbers the waits, and is 0 between two. */
export const slot = { wait: 0, pid: 1, limitMs: 2 } as const;
/** The value of `wait` after the timer has fired. */
export const fired = -1;

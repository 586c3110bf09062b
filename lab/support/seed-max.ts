/** A seed is an unsigned 32-bit integer. */
export const seedMax = 2 ** 32 - 1;

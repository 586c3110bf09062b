import { join } from 'node:path';

/** The folder with the lab's `package.json`, in a checkout and in the compiled package. */
export const labRoot = join(import.meta.dirname, '../..');

import type { ResolveHookSync } from 'node:module';

const lab = new URL('..', import.meta.url).href;

/**
 * Resolves the imports between the lab's source files without the file system. Node would look up each file, its real
 * path and its package, which is a quarter of a command's startup time.
 */
export const resolveOwnModules: ResolveHookSync = (specifier, context, next) =>
  context.parentURL?.startsWith(lab) === true && /^\..*\.ts$/.test(specifier)
    ? { url: new URL(specifier, context.parentURL).href, format: 'module-typescript', shortCircuit: true }
    : next(specifier, context);

import { mkdtemp, rm } from 'node:fs/promises';

/** Like `mkdtempDisposable`, which Node 20 does not have. */
export async function temporaryFolder(prefix: string): Promise<AsyncDisposable & { readonly path: string }> {
  const path = await mkdtemp(prefix);
  return { path, [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true }) };
}

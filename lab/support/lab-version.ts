import { readFileSync } from 'node:fs';

/**
 * Returns the lab's version from `package.json`. The same relative path works for the sources and for the
 * compiled package.
 */
export function labVersion(): string {
  const manifest = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
  return (JSON.parse(manifest) as { readonly version: string }).version;
}

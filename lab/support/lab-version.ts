import { readFileSync } from 'node:fs';

/**
 * Returns the version in `package.json`, which has the same relative path from the sources and from the
 * build.
 */
export function labVersion(): string {
  const manifest = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
  return (JSON.parse(manifest) as { readonly version: string }).version;
}

import { readFileSync } from 'node:fs';

/** As in `package.json`, which lies above both the sources and the build. */
export function labVersion(): string {
  const manifest = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
  return (JSON.parse(manifest) as { readonly version: string }).version;
}

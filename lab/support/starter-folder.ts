import { fileURLToPath } from 'node:url';

/** Returns a folder of `examples/starters` in a checkout, and its bundled copy in the package. */
export function starterFolder(language: string): string {
  const starters = import.meta.url.endsWith('.ts') ? '../../examples/starters' : '../starters';
  return fileURLToPath(new URL(`${starters}/${language}`, import.meta.url));
}

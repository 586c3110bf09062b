/** A module of the page's own program, which has no types. */
export function pageModule<Exports>(name: string): Promise<Exports> {
  return import(new URL(`../page/${name}.mjs`, import.meta.url).href) as Promise<Exports>;
}

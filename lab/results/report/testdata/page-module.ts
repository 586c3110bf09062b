/** Imports a module of the report's page script. The caller supplies the types, since the module has none. */
export function pageModule<Exports>(name: string): Promise<Exports> {
  return import(new URL(`../page/${name}.mjs`, import.meta.url).href) as Promise<Exports>;
}

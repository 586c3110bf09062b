/** The package's `adapterFor`. Its type lets a program extend a built-in adapter without testing for each method. */
import type { Adapter, FullAdapter } from './adapter.ts';
import { adapterFor as load } from './load-adapter.ts';

type Loaded<Source> = Source extends `${string}.${'yaml' | 'yml'}`
  ? Adapter
  : Source extends string | FullAdapter
    ? FullAdapter
    : Adapter;

/** Loads an adapter by name or path, or validates an object. A module's adapter is assumed to have every method. */
export const adapterFor = load as <Source extends string | Adapter>(
  source: Source,
) => Promise<Loaded<Source>>;

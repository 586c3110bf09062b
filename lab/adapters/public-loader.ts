/** The package's `adapterFor`. Its type lets a program extend a built-in adapter without testing for each method. */
import type { NodeId } from '../formats/history/history.ts';
import type { Omittable } from '../support/omittable.ts';
import type { Adapter, FullAdapter, MemberChange, Members, NodeHandle } from './adapter.ts';
import { adapterFor as load } from './load-adapter.ts';

/** The lab always passes `change`, but a program that calls the method itself need not. */
type Change<More extends unknown[] = []> = (
  ...args: [node: NodeHandle, member: NodeId, ...More, ...change: MemberChange[]]
) => Promise<void>;

/** An adapter that needs only `launch`, `read` and `write`. */
export interface BasicAdapter extends Omit<Adapter, 'members'> {
  readonly members?: Omit<Members, 'list' | 'add' | 'promote' | 'remove'> &
    Omittable<'list', NonNullable<Members['list']>> &
    Omittable<'add', Change<[address: string]>> &
    Omittable<'promote', Change> &
    Omittable<'remove', Change>;
}

type Loaded<Source> = Source extends `${string}.${'yaml' | 'yml'}`
  ? BasicAdapter
  : Source extends string | FullAdapter
    ? FullAdapter
    : BasicAdapter;

/** Loads an adapter by name or path, or validates an object. A module's adapter is assumed to have every method. */
export const adapterFor = load as <Source extends string | Adapter>(
  source: Source,
) => Promise<Loaded<Source>>;

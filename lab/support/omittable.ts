/**
 * A field that an object literal may omit, but that a program may read without a check; `?` allows only the first.
 * This is for exported types with a field that is required in one release, and optional or missing in another.
 */
export type Omittable<Name extends string, Value> =
  | Readonly<Record<Name, Value>>
  | Readonly<Record<`${Name}${string}`, Value>>;

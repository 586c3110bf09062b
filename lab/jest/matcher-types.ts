/** Declares the matchers to TypeScript, for both the `expect` of @jest/globals and the global `expect`. */
import type { RunMatchers } from '../testkit/matchers.ts';

declare module 'expect' {
  // eslint-disable-next-line @typescript-eslint/no-empty-object-type -- declaration merging needs an interface
  interface Matchers<R extends void | Promise<void>> extends RunMatchers<R> {}
}

declare global {
  // eslint-disable-next-line @typescript-eslint/no-namespace -- the global `expect` declares its matchers in the `jest` namespace
  namespace jest {
    // eslint-disable-next-line @typescript-eslint/no-empty-object-type -- declaration merging needs an interface
    interface Matchers<R> extends RunMatchers<R> {}
  }
}

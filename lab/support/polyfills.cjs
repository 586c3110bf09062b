/**
 * Adds the built-ins that the `lib` of tsconfig.base.json permits and Node 20 or 22 lacks. The build makes every
 * compiled module import this file first, so it also covers child processes and worker threads.
 */
'use strict';

// Node 20 has these symbols only in its main context, and Jest 28 does not pass them on. Timers and servers use Node's keys.
for (const name of ['dispose', 'asyncDispose'])
  if (!Symbol[name]) Object.defineProperty(Symbol, name, { value: Symbol.for(`nodejs.${name}`) });

if (!Map.groupBy) require('core-js/es/map/group-by');
if (!Object.groupBy) require('core-js/es/object/group-by');
if (!Promise.withResolvers) require('core-js/es/promise/with-resolvers');
if (!ArrayBuffer.prototype.transfer) {
  require('core-js/es/array-buffer/detached');
  require('core-js/es/array-buffer/transfer');
  require('core-js/es/array-buffer/transfer-to-fixed-length');
}
if (!Set.prototype.union) require('core-js/es/set');
if (!globalThis.Iterator) require('core-js/es/iterator');
if (!globalThis.DisposableStack) require('core-js/es/disposable-stack');
if (!globalThis.AsyncDisposableStack) require('core-js/es/async-disposable-stack');

// Node 20 warns of a leak if a signal has more than ten listeners, as a run's combined signal has with many clients.
// Jest loads this file once for each test file, but they share one `AbortSignal`.
if (process.versions.node.startsWith('20.') && AbortSignal.any.name !== 'anyWithoutLimit') {
  const { setMaxListeners } = require('node:events');
  const any = AbortSignal.any.bind(AbortSignal);
  AbortSignal.any = function anyWithoutLimit(signals) {
    const signal = any(signals);
    setMaxListeners(0, signal);
    return signal;
  };
}

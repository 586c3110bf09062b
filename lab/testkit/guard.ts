/** Wraps every function and method that a user's test can call. */
import { AssertionError } from 'node:assert';
import { PreconditionError } from '../run/precondition-error.ts';
import { LabError } from '../support/lab-error.ts';
import { checkArguments, type Signature } from './check-arguments.ts';
import { endWithRealTimers, requireRealTimers, watchTimers } from './real-timers.ts';

type Callable = (...values: never[]) => unknown;

/** A signature for each method of `Type`, so that the compiler reports a method that lacks one. */
type MethodSignatures<Type> = {
  readonly [Name in keyof Type & string as Type[Name] extends Callable ? Name : never]: Signature;
};

/**
 * Returns a function that checks its arguments and the timers, and then calls `call`. Its errors point to the line of
 * the test that made the call.
 */
export function guard<Call extends Callable>(name: string, call: Call, signature: Signature): Call {
  function guarded(this: unknown, ...given: unknown[]): unknown {
    const invoke = (): unknown => Reflect.apply(call, this, checkArguments(name, signature, given));
    if (signature.isSync === true) {
      try {
        return invoke();
      } catch (error) {
        if (error instanceof LabError || error instanceof AssertionError)
          Error.captureStackTrace(error, guarded);
        throw error;
      }
    }
    const caller = new Error();
    Error.captureStackTrace(caller, guarded);
    return settle(invoke, signature).catch((error: unknown) => {
      // Under Jest, Node's own errors are not instances of the test's `Error`.
      if ('stack' in Object(error)) addCaller(error as Error, caller);
      throw error;
    });
  }
  return Object.defineProperty(guarded, 'name', { value: name }) as unknown as Call;
}

async function settle(invoke: () => unknown, { isCleanup }: Signature): Promise<unknown> {
  if (isCleanup === true) return invoke();
  requireRealTimers();
  const faked = Promise.withResolvers<undefined>();
  let fakeTimers: LabError | undefined;
  using _watch = watchTimers((error) => {
    fakeTimers = error;
    faked.resolve(undefined);
  });
  const result = Promise.resolve(invoke());
  await Promise.race([Promise.allSettled([result]), faked.promise]);
  if (fakeTimers === undefined) return await result;
  // The run watches the timers too, and is stopping. Whatever else it reports is a consequence.
  await endWithRealTimers(() => result);
  throw fakeTimers;
}

/** Thrown if the nodes do not come up. That is no failure of the lab, so it is not a `LabError`. */
export class StartError extends Error {}

const located = new WeakSet<Error>();

/**
 * Adds the stack of the call to an error that arose later, in a timer or an event. For an error that the lab throws on
 * purpose, that stack replaces the lab's own frames, because a runner shows the source of the first frame.
 */
function addCaller(error: Error, caller: Error): void {
  const frames = caller.stack?.replace(/^.*/, '') ?? '';
  const isDeliberate =
    [LabError, PreconditionError, StartError].some((kind) => error instanceof kind) && !located.has(error);
  located.add(error);
  Reflect.set(
    error,
    'stack',
    `${isDeliberate ? `${error.name}: ${error.message}` : (error.stack ?? '')}${frames}`,
  );
}

/** Guards the methods of one object. They are also bound to it, so that they can be passed as callbacks. */
export function guardMethods<Type extends object>(object: Type, signatures: MethodSignatures<Type>): void {
  for (const [name, signature] of Object.entries<Signature>(signatures)) {
    const method = Reflect.get(object, name) as Callable;
    const value = guard(name, method.bind(object), signature);
    Object.defineProperty(object, name, { value, writable: true, configurable: true });
  }
}

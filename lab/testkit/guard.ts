/** Wraps every function and method that a user's test can call. */
import { AssertionError } from 'node:assert';
import { LabError } from '../support/lab-error.ts';
import { checkArguments, type Signature } from './check-arguments.ts';

type Callable = (...values: never[]) => unknown;

/** A signature for each method of `Type`, so that the compiler reports a method that lacks one. */
type MethodSignatures<Type> = {
  readonly [Name in keyof Type & string as Type[Name] extends Callable ? Name : never]: Signature;
};

/** Returns a function that checks its arguments, and then calls `call`. */
export function guard<Call extends Callable>(name: string, call: Call, signature: Signature): Call {
  function guarded(this: unknown, ...given: unknown[]): unknown {
    const invoke = (): unknown => Reflect.apply(call, this, checkArguments(name, signature, given));
    if (signature.isSync !== true) return new Promise((resolve) => resolve(invoke()));
    try {
      return invoke();
    } catch (error) {
      if (error instanceof LabError || error instanceof AssertionError)
        Error.captureStackTrace(error, guarded);
      throw error;
    }
  }
  return Object.defineProperty(guarded, 'name', { value: name }) as unknown as Call;
}

/** Guards the methods of one object. They are also bound to it, so that they can be passed as callbacks. */
export function guardMethods<Type extends object>(object: Type, signatures: MethodSignatures<Type>): void {
  for (const [name, signature] of Object.entries<Signature>(signatures)) {
    const method = Reflect.get(object, name) as Callable;
    const value = guard(name, method.bind(object), signature);
    Object.defineProperty(object, name, { value, writable: true, configurable: true });
  }
}

import * as modules from 'node:module';

/** Node 20 lacks the function. */
const stripTypeScriptTypes = Reflect.get(modules, 'stripTypeScriptTypes') as
  | ((source: string) => string)
  | undefined;

/** Uses the function that the process would use. Its warning that it is experimental means nothing to the user. */
export function stripTypes(source: string): string {
  const emitWarning: unknown = Reflect.get(process, 'emitWarning');
  process.emitWarning = () => undefined;
  try {
    return stripTypeScriptTypes?.(source) ?? source;
  } finally {
    Reflect.set(process, 'emitWarning', emitWarning);
  }
}

import { stripTypeScriptTypes } from 'node:module';

/** Uses the function that the process would use. Its warning that it is experimental means nothing to the user. */
export function stripTypes(source: string): string {
  const emitWarning: unknown = Reflect.get(process, 'emitWarning');
  process.emitWarning = () => undefined;
  try {
    return stripTypeScriptTypes(source);
  } finally {
    Reflect.set(process, 'emitWarning', emitWarning);
  }
}

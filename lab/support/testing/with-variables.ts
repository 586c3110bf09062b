/** Sets environment variables until the result is disposed of. */
export function withVariables(variables: NodeJS.ProcessEnv): Disposable {
  const before = Object.entries(process.env).filter(([name]) => name in variables);
  Object.assign(process.env, variables);
  return {
    [Symbol.dispose]() {
      for (const name of Object.keys(variables)) Reflect.deleteProperty(process.env, name);
      Object.assign(process.env, Object.fromEntries(before));
    },
  };
}

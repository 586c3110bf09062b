/** How Python rejects the syntax, annotations and library functions of a later version. */
const laterFeature =
  /\b(?:(?:Syntax|Import|ModuleNotFound|Name)Error|AttributeError(?=: (?:module|type object|'int'))|TypeError(?=: .{0,80}(?:for \||keyword argument|'type' object)))/;

/**
 * Returns the name of an exception that an older Python may explain.
 * @param evidence any data that contains a failure's messages
 */
export function laterPythonError(evidence: object): string | undefined {
  return laterFeature.exec(JSON.stringify(evidence).replaceAll('\\n', '\n'))?.[0];
}

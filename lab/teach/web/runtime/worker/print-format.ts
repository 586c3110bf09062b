/** Formats the arguments of `console.log` much as Node does, but always on one line. */

const depthMax = 4;

export function formatPrint(values: readonly unknown[]): string {
  return values.map((value) => (typeof value === 'string' ? value : inspect(value, 0))).join(' ');
}

function inspect(value: unknown, depth: number): string {
  if (typeof value === 'string') return `'${value}'`;
  if (typeof value === 'function') return `[Function: ${value.name}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Error) return String(value);
  if (depth === depthMax) return '…';
  const inner = (each: unknown): string => inspect(each, depth + 1);
  const list = (items: readonly string[]): string => (items.length === 0 ? '' : ` ${items.join(', ')} `);
  if (Array.isArray(value)) return `[${list(value.map(inner))}]`;
  if (value instanceof Set) return `Set(${value.size}) {${list([...value].map(inner))}}`;
  if (value instanceof Map)
    return `Map(${value.size}) {${list([...value].map(([key, each]) => `${inner(key)} => ${inner(each)}`))}}`;
  return `{${list(Object.entries(value).map(([key, each]) => `${key}: ${inner(each)}`))}}`;
}

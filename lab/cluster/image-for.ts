/**
 * The official image of each interpreter. `program` is a regular expression that matches the interpreter's
 * name.
 */
const images: readonly (readonly [program: string, image: string])[] = [
  [String.raw`python[\d.]*`, 'python:3.15-slim'],
  ['node', 'node:26-bookworm-slim'],
  ['java', 'eclipse-temurin:25'],
];

/**
 * Returns a container image in which the program is likely to run. For a program that is not a known
 * interpreter, returns a Debian image, which provides a C library.
 */
export function imageFor(program: string): string {
  // A relative path such as `./node` is the user's own program, not the interpreter.
  const found = images.find(([name]) => new RegExp(`^(?:/.*/)?${name}$`).test(program));
  return found?.[1] ?? 'debian:trixie-slim';
}

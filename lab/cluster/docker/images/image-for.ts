/** The official image for each interpreter, by a pattern for the program's name. */
const images: readonly (readonly [program: string, image: string])[] = [
  [String.raw`python[\d.]*`, 'python:3.12-slim'],
  ['node', 'node:24-bookworm-slim'],
  ['java', 'eclipse-temurin:17'],
];

/**
 * Returns an image in which the program is likely to run. A user's own binary gets an image with a C library.
 */
export function imageFor(program: string): string {
  // A relative path such as `./node` is the user's own program, not the interpreter.
  const found = images.find(([name]) => new RegExp(`^(?:/.*/)?${name}$`).test(program));
  return found?.[1] ?? 'debian:trixie-slim';
}

/** A file that cannot be loaded, such as one with a syntax error. */
export class SourceProblem extends Error {
  override readonly name = 'SourceProblem';
  readonly line: number | undefined;

  constructor(message: string, line: number | undefined) {
    super(message);
    this.line = line;
  }
}

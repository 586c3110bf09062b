/** Thrown through a node's code when it exits. */
export class ProgramExit extends Error {
  override readonly name = 'ProgramExit';
  readonly code: number;

  constructor(code: number) {
    super(`exit code ${code}`);
    this.code = code;
  }
}

/** Thrown through a node's code if it is killed in the middle of a step. */
export class Killed extends Error {}

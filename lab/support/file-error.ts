import { LabError } from './lab-error.ts';

/** An error in a user's file, with its location. */
export interface Problem {
  /** 1-based. Undefined if the problem concerns the whole file. */
  readonly line: number | undefined;
  readonly message: string;
}

/** Reports all problems of one file, one per line: `rubric.yaml:7: parts[0].points: is missing`. */
export class FileError extends LabError {
  readonly problems: readonly Problem[];

  /** @param advice a sentence that points to the documentation of the file format */
  constructor(file: string, problems: readonly Problem[], advice: string) {
    super('usage', `${problemLines(file, problems)}\n${advice}`);
    this.problems = problems;
  }
}

export const problemsShown = 20;
const charactersShown = 400;

export function problemLines(file: string, problems: readonly Problem[]): string {
  const lines = problems.slice(0, problemsShown).map(({ line, message }) => {
    const excerpt = message.length > charactersShown ? `${message.slice(0, charactersShown)}…` : message;
    return `${file}${line === undefined ? '' : `:${line}`}: ${excerpt}`;
  });
  const more = problems.length - lines.length;
  return [...lines, ...(more > 0 ? [`${file}: ${more} more errors`] : [])].join('\n');
}

/** Keeps the output files current while a class is graded. */
import type { ReviewedGrade } from '../review/reviewed-grade.ts';
import type { ClassInfo } from './class-page.ts';
import { outputsIn } from './outputs.ts';

/**
 * The files about the whole class take time in proportion to its size. They are rewritten that much less often, so a
 * submission costs the same in any class.
 */
const delayPerSubmissionMs = 10;
const delayMsMin = 1_000;

interface LiveOutputs extends AsyncDisposable {
  /** Writes the submission's own files at once, and those of the class soon. */
  update(grade: ReviewedGrade): Promise<void>;
  /** Writes all files, which then list no workers. */
  finish(grades: readonly ReviewedGrade[]): Promise<void>;
}

/** Writes all files for the grades so far. */
export async function liveOutputs(
  directory: string,
  initial: readonly ReviewedGrade[],
  info: () => ClassInfo,
): Promise<LiveOutputs> {
  const outputs = outputsIn(directory);
  const grades = new Map(initial.map((grade) => [grade.id, grade]));
  const delayMs = Math.max(delayMsMin, delayPerSubmissionMs * grades.size);
  let timer: NodeJS.Timeout | undefined;
  let writing = Promise.resolve();
  const cancel = (): void => {
    clearTimeout(timer);
    timer = undefined;
  };
  const writeClass = (): void => {
    cancel();
    // After a failure, the next write rejects with it.
    writing = outputs.writeClass([...grades.values()], info()).catch(() => undefined);
  };
  await outputs.writeAll(initial, info());
  return {
    update(grade) {
      grades.set(grade.id, grade);
      timer ??= setTimeout(writeClass, delayMs);
      return outputs.writeSubmission(grade, info());
    },
    finish(final) {
      cancel();
      return outputs.writeAll(final, { ...info(), workers: [] });
    },
    async [Symbol.asyncDispose]() {
      if (timer !== undefined) writeClass();
      await writing;
    },
  };
}

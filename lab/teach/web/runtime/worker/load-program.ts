/** Turns the text of a student's file into a guest that runs in this thread, which should be a worker. */
import type { GuestProgram } from '../../../sim/guest/guest.ts';
import { SourceProblem } from '../../../sim/guest/typescript/source-problem.ts';
import { errorAt } from '../../../sim/program/guest-errors.ts';
import { languages, type ProgrammingLanguage } from '../languages.ts';
import { loadPython } from './python-guest.ts';
import { loadTypeScript } from './typescript-guest.ts';

/**
 * A loop that does not end is stopped with its line. Other code can still block the thread, so the page must be ready
 * to terminate it.
 * @param pyodideUrl the absolute URL of the folder with Pyodide's files. Only Python loads them, once.
 * @throws SimulationError if the file has a syntax error
 * @throws PythonUnavailable
 */
export async function loadProgram(
  language: ProgrammingLanguage,
  text: string,
  pyodideUrl: string,
): Promise<GuestProgram> {
  const { file } = languages[language];
  const sources = [{ path: file, text }];
  try {
    return {
      sources,
      launch: language === 'python' ? await loadPython(text, pyodideUrl) : loadTypeScript(text),
    };
  } catch (error) {
    if (!(error instanceof SourceProblem)) throw error;
    const { message, line } = error;
    throw errorAt({ sources }, message, line === undefined ? undefined : { file, line }, 'the error is here');
  }
}

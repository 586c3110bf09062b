/** The entry point of the worker that runs the student's nodes for the playground. */
import { loadProgram } from '../../runtime/worker/load-program.ts';
import type { Port } from '../../playground/guest/progress.ts';
import { serveExperiments } from '../../playground/guest/serve-experiments.ts';
import type { StudentCode } from '../protocol.ts';

declare const self: Port;

serveExperiments(self, ({ language, source, pyodideUrl }: StudentCode) =>
  loadProgram(language, source, pyodideUrl),
);

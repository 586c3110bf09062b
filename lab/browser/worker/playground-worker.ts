/** The entry point of the worker that runs the student's nodes for the playground. */
import { loadProgram } from '../../sim/browser/worker/load-program.ts';
import type { Port } from '../../sim/playground/guest/progress.ts';
import { serveExperiments } from '../../sim/playground/guest/serve-experiments.ts';
import type { Code } from '../protocol.ts';

declare const self: Port;

serveExperiments(self, ({ language, source, pyodideUrl }: Code) => loadProgram(language, source, pyodideUrl));

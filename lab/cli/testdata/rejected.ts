import { runProgram } from '../run-program.ts';

/** Runs a command that must reject its arguments. A process of its own would spend a second on loading the lab. */
export async function rejected(
  args: readonly string[],
  cwd: string,
): Promise<{ exitCode: number; stdout: string; stderr: string }> {
  using undo = new DisposableStack();
  undo.adopt(process.cwd(), (before) => process.chdir(before));
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    const stream = process[name];
    undo.adopt(stream.write.bind(stream), (before) => void (stream.write = before));
    stream.write = (text: string | Uint8Array) => {
      output[name] += String(text);
      return true;
    };
  }
  process.chdir(cwd);
  return { exitCode: await runProgram(args), ...output };
}

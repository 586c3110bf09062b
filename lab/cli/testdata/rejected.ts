import { runProgram } from '../run-program.ts';

/** Runs a command that must reject its arguments. A process of its own would spend a second on loading the lab. */
export async function rejected(
  args: readonly string[],
  cwd: string,
): Promise<{ exitCode: number; stderr: string }> {
  using undo = new DisposableStack();
  undo.adopt(process.cwd(), (before) => process.chdir(before));
  undo.adopt(process.stderr.write.bind(process.stderr), (before) => void (process.stderr.write = before));
  let stderr = '';
  process.stderr.write = (text: string | Uint8Array) => {
    stderr += String(text);
    return true;
  };
  process.chdir(cwd);
  const exitCode = await runProgram(args);
  return { exitCode, stderr };
}

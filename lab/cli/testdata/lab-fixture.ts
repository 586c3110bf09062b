/** The fixture of the entry points: files and arguments in, exit code and parsed report out. Nothing is mocked. */
import { spawnSync } from 'node:child_process';
import { chmod, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { shellWord } from '../../support/shell-word.ts';
import { edited, writePythonSolution } from '../../teach/tutorial/testing/solution.ts';
import { directory, folder, main, raftLab } from './command-line.ts';

/** What every entry point says about the worst finding. */
export interface Outcome {
  readonly exitCode: number | null;
  readonly rule: string | undefined;
  readonly severity: string | undefined;
  readonly line: number | undefined;
}

/** `verify --json` calls the rule `symptom`, and `rules.json` calls it `rule`. */
interface JsonReport {
  readonly exitCode: number;
  readonly findings: readonly {
    symptom?: string;
    rule?: string;
    severity: string;
    location?: { line: number };
  }[];
}

export function outcomeIn(json: string): Outcome {
  const {
    exitCode,
    findings: [worst],
  } = JSON.parse(json) as JsonReport;
  return {
    exitCode,
    rule: worst?.symptom ?? worst?.rule,
    severity: worst?.severity,
    line: worst?.location?.line,
  };
}

/** A folder in which the commands run. The node is in its subfolder `node`. */
export class LabFixture {
  readonly cwd: string;
  readonly node: string;

  private constructor(cwd: string) {
    this.cwd = cwd;
    this.node = join(cwd, 'node');
  }

  /** @param files JSON files, by their paths */
  static async create(files: Readonly<Record<string, object>> = {}): Promise<LabFixture> {
    const lab = new LabFixture(await folder());
    // A submission runs as another user.
    for (const path of [directory, lab.cwd]) await chmod(path, 0o755);
    await mkdir(lab.node);
    for (const [path, content] of Object.entries(files))
      await writeFile(join(lab.cwd, path), JSON.stringify(content));
    return lab;
  }

  /** Writes the Python starter, solved up to a step, with one replacement. */
  async writeStarter(step: string, from = '', to = ''): Promise<void> {
    const { file, source } = await writePythonSolution(this.node, step);
    await writeFile(file, edited(source, from, to));
  }

  read(path: string): Promise<string> {
    return readFile(join(this.cwd, path), 'utf8');
  }

  async run(...args: string[]): Promise<Outcome> {
    const { exitCode, stdout, stderr } = await raftLab([...args, '--json'], this.cwd);
    if (stdout === '') throw new Error(`${args.join(' ')} ended with ${exitCode}: ${stderr}`);
    return { ...outcomeIn(stdout), exitCode };
  }

  /** Returns the feedback, and the exit code of each replay command in it. */
  async grade(...flags: string[]): Promise<{ score: number; feedback: string; replays: (number | null)[] }> {
    const { stderr } = await raftLab(['grade', 'node', '--single', '--out', 'graded', ...flags], this.cwd);
    const text = await this.read('graded/submissions/node/results.json').catch((cause: unknown) => {
      throw new Error(stderr, { cause });
    });
    const { score, output: feedback } = JSON.parse(text) as { score: number; output: string };
    const commands = new Set(feedback.match(/(?<=^ +replay: .*?)\b(?:verify|replay) .*/gm));
    const lab = `${shellWord(process.execPath)} --conditions=raft-lab:source ${shellWord(main)}`;
    return {
      score,
      feedback,
      replays: [...commands].map(
        (command) => spawnSync('sh', ['-c', `${lab} ${command}`], { cwd: this.cwd }).status,
      ),
    };
  }
}

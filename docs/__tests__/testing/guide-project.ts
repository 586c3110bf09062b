/**
 * The project of a reader who follows the guide to CI or to Jest. Its node is `examples/python` in a container, whose
 * followers respond with `not-leader` instead of forwarding.
 */
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from '@jest/globals';
import { inconclusiveExitCode } from '../../../lab/cli/exit-codes.ts';
import { run, runConclusively, type Result } from '../../../lab/cli/testdata/user-shell.ts';
import { requireEngine } from '../../../lab/hosts/docker/engine.ts';
import { preparePythonImage } from '../../../lab/hosts/docker/testing/test-engine.ts';
import { labRoot } from '../../../lab/support/lab-root.ts';
import { retryIf, retryTest } from '../../../lab/support/testing/retry-test.ts';
import { fencesIn } from './markdown.ts';
import { actionsIn, type Action } from './walkthroughs.ts';

const attemptsMax = 3;

export const actionsOn = (page: string): Action[] => fencesIn(page).flatMap(actionsIn);

export const commandsOf = (actions: readonly Action[], wanted: RegExp): string[] =>
  actions.flatMap((action) => ('command' in action && wanted.test(action.command) ? [action.command] : []));

export class GuideProject {
  readonly #cwd: string;
  /** Stands for the guides' image `my-node`, which a developer may have built. */
  readonly #image = `raft-lab/test-guide:${randomUUID()}`;

  constructor(cwd: string) {
    this.#cwd = cwd;
  }

  /** Takes the steps of the guide to CI that come before its first build. */
  async copyNode(): Promise<void> {
    const actions = actionsOn('test/ci.md');
    const build = actions.findIndex((action) => 'command' in action && action.command.startsWith('docker '));
    await this.follow(actions.slice(0, build));
  }

  /** Saves the files, and runs the commands, which must give their results. */
  async follow(actions: readonly Action[]): Promise<void> {
    // No registry may be reachable.
    const base = await preparePythonImage(await requireEngine());
    for (const action of actions)
      if ('file' in action) {
        const path = join(this.#cwd, action.file);
        mkdirSync(dirname(path), { recursive: true });
        writeFileSync(path, `${this.#adapt(action.text).replace(/^FROM python:\S+/, `FROM ${base}`)}\n`);
      } else {
        const { command, status, output } = action;
        expect({ command, ...(await this.runToVerdict(command)) }).toEqual({
          command,
          status,
          output: expect.stringMatching(output),
        });
      }
  }

  /** Applies the change with which the guide to CI makes its test fail. */
  plantBug(): void {
    const diff = fencesIn('test/ci.md').find(({ language }) => language === 'diff')?.text ?? '';
    const linesWith = (sign: string): string =>
      diff
        .split('\n')
        .flatMap((line) => (line.startsWith(sign) ? [line.slice(1)] : []))
        .join('\n');
    const path = join(this.#cwd, 'my-raft/raft/reads.py');
    const source = readFileSync(path, 'utf8');
    expect(source).toContain(linesWith('-'));
    writeFileSync(path, source.replace(linesWith('-'), linesWith('+')));
  }

  run(command: string): Result {
    return run(this.#adapt(command), { cwd: this.#cwd, env: { DOCKER_HOST: process.env.DOCKER_HOST } });
  }

  /** Repeats a command of the lab or of Jest if an overloaded machine made it inconclusive. */
  runToVerdict(command: string): Promise<Result> {
    return retryTest(attemptsMax, async () => {
      if (command.startsWith('npx jest')) return runConclusively(() => this.run(command));
      const result = this.run(command);
      retryIf(result.status === inconclusiveExitCode, result.output);
      return result;
    });
  }

  removeImage(): void {
    this.run('docker image rm --force my-node');
  }

  #adapt(text: string): string {
    return text.replaceAll('my-node', this.#image).replaceAll(/(?:~|\$HOME)\/raft-lab/g, labRoot);
  }
}

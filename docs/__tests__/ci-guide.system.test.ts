/** Follows docs/test/ci.md in a project outside the checkout. Its script tests the checkout's last commit. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { folder } from '../../lab/cli/testdata/command-line.ts';
import { failedPropertiesIn } from '../../lab/cli/testdata/user-shell.ts';
import { describeWithEngine } from '../../lab/hosts/docker/testing/test-engine.ts';
import { sampled } from '../../lab/support/testing/sampled.ts';
import { actionsOn, commandsOf, GuideProject } from './testing/guide-project.ts';
import { fencesIn } from './testing/markdown.ts';
import { actionsIn } from './testing/walkthroughs.ts';

interface Workflow {
  readonly jobs: { readonly raft: { readonly steps: { run?: string; with?: { run: string } }[] } };
}

const page = 'test/ci.md';
const cwd = await folder();

/** Returns the workflow's steps as one command. `examples/__tests__/action.system.test.ts` tests the action itself. */
function workflowCommand(): string {
  const { jobs } = parse(fencesIn(page).find(({ language }) => language === 'yaml')?.text ?? '') as Workflow;
  return jobs.raft.steps
    .flatMap((step) => step.run ?? (step.with === undefined ? [] : `~/raft-lab/raft-lab ${step.with.run}`))
    .join(' && ');
}

test('a reader saves or runs every block of the guides, except the change that plants a bug', () => {
  const idle = [page, 'test/jest.md'].flatMap(fencesIn).filter((fence) => actionsIn(fence).length === 0);
  expect(idle.map(({ language }) => language)).toEqual(['diff']);
});

(await describeWithEngine())(page, () => {
  const guide = new GuideProject(cwd);
  afterAll(() => guide.removeImage());

  test('can be followed, with a node that does not forward', async () => {
    await guide.follow(actionsOn(page));
    const run = join(cwd, 'raft-reports/latest');
    for (const artifact of ['report.html', 'junit.xml', 'summary.md', 'nodes'])
      expect(existsSync(join(run, artifact))).toBe(true);
    expect(readFileSync(join(run, 'history.jsonl'), 'utf8')).toContain('503 not-leader');
  });

  describe('with its bug planted', () => {
    beforeAll(() => guide.plantBug());

    test.each(
      sampled([
        ['workflow', workflowCommand(), 'store'],
        ['script', commandsOf(actionsOn(page), /raft-test\.sh$/).join(), 'raft-reports'],
      ]),
    )('the %s fails', async (_, command, out) => {
      expect(await guide.runToVerdict(command)).toMatchObject({ status: 1 });
      expect(failedPropertiesIn(cwd, out)).toContain('linearizable');
    });
  });
});

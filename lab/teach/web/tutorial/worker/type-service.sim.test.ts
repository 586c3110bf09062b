import { expect, test } from '@jest/globals';
import { edited } from '../../../tutorial/testing/solution.ts';
import { solutionOf } from '../testing/tutorial-page.ts';
import type { TextEdit } from '../type-protocol.ts';
import { typeService } from './type-service.ts';

const fileWith = (body: string): string => `import { ME, send } from './plumbing/index.ts';
import type { Client, Received, Role, VoteRequest } from './plumbing/index.ts';
export class Raft {
  role: Role = 'follower';
  deadline = 0;
  handle(request: Received<VoteRequest>, client: Client): void {
    ${body}
  }
}`;

/** Returns the file, and the position of the `|` in `body`. */
const cursorIn = (body: string): [string, number] => [
  edited(fileWith(body), '|', ''),
  fileWith(body).indexOf('|'),
];
const namesAt = (body: string): string[] =>
  typeService.suggest(...cursorIn(body))?.names.map(({ name }) => name) ?? [];
const applied = (source: string, edits: readonly TextEdit[] = []): string =>
  edits.reduceRight((text, { from, to, insert }) => text.slice(0, from) + insert + text.slice(to), source);

test.each(['1.1', '6.5'])('the solution of step %s has no problem', async (step) => {
  expect(typeService.problems(await solutionOf('typescript', step))).toEqual([]);
});

test.each([
  ['console.log(request.candidateId);', 'candidateId'],
  ["this.role = 'Leader';", 'this.role'],
  ['send(ME, { term: 1 }, () => {});', '{ term: 1 }'],
  ['setTimeout(() => {});', 'setTimeout'],
  ['missing(); let a = ;', ';'],
])('%s has one problem, at %s', (body, marked) => {
  const source = fileWith(body);
  expect(typeService.problems(source).map(({ from, to }) => source.slice(from, to))).toEqual([marked]);
});

test.each(['now();', 'this.deadLine = 1;', 'deadline = 1;'])('%s has one fix, which works', (body) => {
  const fixes = typeService.problems(fileWith(body)).flatMap((problem) => problem.fixes);
  expect(fixes).toHaveLength(1);
  expect(typeService.problems(applied(fileWith(body), fixes[0]?.edits))).toEqual([]);
});

test('suggests members and the strings of a union', () => {
  expect(namesAt('client.|')).toEqual(['isWaiting', 'maybe', 'notLeader', 'reject', 'respond']);
  expect(namesAt("this.role = '|'").sort()).toEqual(['candidate', 'follower', 'leader']);
});

test("suggests and imports the plumbing's public names, and no others", () => {
  expect(namesAt('s|')).not.toContain('servePeers');
  const [source, at] = cursorIn('now|();');
  expect(applied(source, typeService.details(source, at, 'now')?.edits)).toContain(
    'import { ME, now, send }',
  );
});

test('describes a name with its comment', () => {
  expect(typeService.hover(...cursorIn('client.may|be();'))).toMatchObject({
    signature: expect.stringContaining('maybe(): void'),
    documentation: expect.stringContaining('unknown'),
  });
});

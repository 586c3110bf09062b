/** The starters in Go, Java and Rust in virtual time. Each planted bug needs a build, which Go does soonest. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { searchPlan } from '../../../formats/plan/generate/plan-shape.ts';
import { fieldsAfter } from '../../../formats/recording/fields.ts';
import { labelOf } from '../../../stages/checks/reported-check.ts';
import { labRoot } from '../../../support/lab-root.ts';
import { readSteps } from '../../tutorial/steps.ts';
import { buildGuest, edited, writeSolution } from '../../tutorial/testing/solution.ts';
import { caseKind } from '../../../conformance/fixture/expected-results.ts';
import { runChecks } from '../../../stages/checks/run-checks.ts';
import { programCases } from '../simulator/program-cases.ts';
import { simulateProgram } from '../program/simulate-program.ts';
import { guestPlanLimits } from '../simulator/guest-simulator.ts';
import { openGuestProcess } from './guest-process.ts';
import type { GuestProgram } from './guest.ts';
import { sampled, runsAll } from '../../../support/testing/sampled.ts';

type Edit = readonly [from: string, to: string];

interface Starter {
  readonly language: string;
  readonly compiler: string;
  /** The first line of the method that starts an election. */
  readonly election: string;
  /** Statements for the start of an election. */
  readonly bugs: Readonly<Record<'loop' | 'wait' | 'sleep' | 'panic', string>>;
  readonly votesTwice: Edit;
  readonly commitsTooMuch: Edit;
  /** Sends in the order of a map. Each election prints a count of elections, and each source of randomness. */
  readonly usesChance: readonly Edit[];
  /** Adds the field `odd`, whose values JSON lacks. */
  readonly addsField: readonly Edit[];
  /** Some of a leader's fields, after that. */
  readonly fields: Record<string, unknown>;
}

const large = { $: String(2n ** 60n) };

const starters: readonly Starter[] = [
  {
    language: 'go',
    compiler: 'go',
    addsField: [
      ['type Raft struct {', 'type Raft struct {\nodd []any'],
      [
        '\treturn r\n',
        'r.odd = []any{r, 1 << 60, r.Tick, map[int]string{1: "a\\", b"}, bytes.Buffer{}}\nreturn r\n',
      ],
      ['"cmp"', '"cmp"; "bytes"'],
    ],
    fields: {
      role: 'leader',
      odd: [{ $: 'cycle' }, large, { $: 'func' }, { 1: 'a", b' }, { $: 'Buffer' }],
    },
    election: 'func (r *Raft) startElection() {',
    bugs: {
      loop: 'for len(r.peers()) < 99 {}',
      wait: 'for Now() < r.electionAt+1000 {}',
      sleep: 'time.Sleep(1)',
      panic: '_ = r.log[99]',
    },
    votesTwice: ['r.votedFor != "" && r.votedFor != request.From', 'false'],
    commitsTooMuch: [
      'min(request.LeaderCommit, previous+len(entries))',
      'min(request.LeaderCommit, r.lastIndex())',
    ],
    usesChance: [
      ['"cmp"', '"cmp"; "fmt"; old "math/rand"'],
      ['type Raft struct', 'var elections int\ntype Raft struct'],
      [
        'for _, peer := range r.peers() {\n\t\tSend(',
        `peers, large, order := map[string]bool{}, map[int]bool{}, []int{}
        for _, peer := range r.peers() { peers[peer] = true }
        for key := range 40 { large[key] = true }
        for key := range large { order = append(order, key) }
        elections++
        fmt.Print(elections, ";", rand.Int(), ";", old.Int(), ";", order)
        for peer := range peers { Send(`,
      ],
    ],
  },
  {
    language: 'java',
    compiler: 'javac',
    addsField: [
      [
        'private long currentTerm',
        `Object[] odd = {this, 1L << 60, (Runnable) this::tick, Map.of(1, "a\\", b"), Set.of(3, 1, 2)};
        private long currentTerm`,
      ],
    ],
    fields: { role: 'LEADER', odd: [{ $: 'cycle' }, large, { $: 'function' }, { 1: 'a", b' }, [1, 2, 3]] },
    election: 'private void startElection() {',
    bugs: {
      loop: 'while (peers().size() < 99) {}',
      wait: 'new java.util.concurrent.Semaphore(0).acquireUninterruptibly();',
      sleep: 'try { Thread.sleep(1); } catch (InterruptedException e) {}',
      panic: 'log.get(99);',
    },
    votesTwice: ['votedFor != null && !votedFor.equals(request.from())', 'false'],
    commitsTooMuch: ['previous + entries.size()));', 'lastIndex()));'],
    usesChance: [
      ['private long currentTerm', 'static int elections;\nprivate long currentTerm'],
      [
        'for (String peer : peers()) send(',
        `var numbers = new ArrayList<>(java.util.stream.IntStream.range(0, 40).boxed().toList());
        var objects = new HashMap<Object, Integer>();
        for (int number : numbers) objects.put(new Object(), number);
        String orders = Set.copyOf(numbers) + " " + objects.values();
        Collections.shuffle(numbers);
        System.out.print(++elections + ";" + Math.random() + ";" + new Random().nextLong() + ";" + numbers + ";"
            + java.util.concurrent.ThreadLocalRandom.current().nextLong() + ";" + orders);
        for (String peer : Set.copyOf(peers())) send(`,
      ],
    ],
  },
  {
    language: 'rust',
    compiler: 'cargo',
    addsField: [
      [
        'pub struct Raft {',
        'pub struct Raft { odd: (f64, u64, Result<Option<u8>, ()>, HashMap<u8, String>, BTreeSet<u8>),',
      ],
      [
        'let mut raft = Raft {',
        'let mut raft = Raft { odd: (f64::NAN, 1 << 60, Ok(None), [(1, "a\\", b".into())].into(), [2, 1].into()),',
      ],
    ],
    fields: { role: 'Leader', odd: [{ $: 'NaN' }, large, { Ok: null }, { 1: 'a", b' }, [1, 2]] },
    election: 'fn start_election(&mut self) {',
    bugs: {
      loop: 'while self.peers().len() < 99 {}',
      wait: 'let (_sender, receiver) = std::sync::mpsc::channel::<()>(); let _ = receiver.recv();',
      sleep: 'std::thread::sleep(std::time::Duration::from_millis(1));',
      panic: 'self.current_term = self.log[99].term;',
    },
    votesTwice: ['self.voted_for.as_ref().is_some_and(|candidate| *candidate != request.from)', 'false'],
    commitsTooMuch: ['min(previous + entries.len())', 'min(self.last_index())'],
    usesChance: [
      [
        'for peer in self.peers() {\n            send(',
        `use std::{collections::HashSet, sync::atomic::*};
        static ELECTIONS: AtomicU64 = AtomicU64::new(1);
        let elections = ELECTIONS.fetch_add(1, Ordering::Relaxed);
        print!("{elections};{};{:?}", fastrand::u64(..), (0..40).collect::<HashSet<u8>>());
        for peer in self.peers().into_iter().collect::<HashSet<_>>() { send(`,
      ],
    ],
  },
];

async function outcomesOf(program: GuestProgram, names: readonly string[]): Promise<string[]> {
  const cases = (await readSteps()).flatMap((step) => step.cases).filter(({ name }) => names.includes(name));
  const run = programCases(program, new AbortController().signal);
  const results = await runChecks(caseKind, cases, () => [{ checks: cases, run }]);
  return results.map(labelOf);
}

/** The repetition is recorded. Returns the fields of the first leader. */
async function expectSeedToRepeat(program: GuestProgram): Promise<unknown> {
  const plan = searchPlan(guestPlanLimits, 1, { durationMs: 3_000 });
  const result = await simulateProgram(program, { plan });
  expect(result.judgement.verdict).toBe('pass');
  const { digest, events } = await simulateProgram(program, { plan, recordsStacks: true });
  expect(digest).toBe(result.digest);
  const at = events.findIndex(({ outputs }) =>
    outputs.some((each) => each.kind === 'request' && each.message.type === 'AppendEntries'),
  );
  return fieldsAfter(
    events.slice(0, at + 1).flatMap(({ node, writes }) => (node === events[at]?.node ? writes : [])),
  );
}

/** Returns what a node prints in its first election. */
function printsOf({ launch }: GuestProgram, seed: number, trace: boolean): string[] {
  const guest = typeof launch === 'function' ? launch() : openGuestProcess(launch);
  const nodes = ['n1', 'n2', 'n3'];
  const settings = { heartbeatMs: 50, electionMs: [150, 300], snapshotEntries: 100, journal: [] };
  let printed = '';
  for (const event of [
    { event: 'start', now: 0, id: 'n1', nodes, voters: nodes, seed, trace, ...settings },
    { event: 'tick', now: 400 },
  ])
    guest.exchange(JSON.stringify(event), (text) => (printed += text));
  guest.close();
  return printed.split(';');
}

/** @param withBugs the languages in which each kind of bug is tried too */

for (const { language, compiler, election, bugs, fields, ...edits } of starters) {
  const isInstalled = spawnSync('sh', ['-c', `command -v ${compiler}`]).status === 0;
  if (!isInstalled) process.stderr.write(`SKIPPED: the starter in ${language} needs ${compiler}.\n`);

  (isInstalled ? describe : describe.skip)(`the starter in ${language}`, () => {
    let folder: string, file: string, source: string;
    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), 'raft-lab-starter-'));
      ({ file, source } = await writeSolution(language, folder));
    });
    afterAll(() => rmSync(folder, { recursive: true, force: true }));

    async function build(text: string): Promise<GuestProgram> {
      await writeFile(file, text);
      return (await buildGuest(folder)).program;
    }

    /** Returns the exit code and the output of `verify`, and the code of the first line that the output names. */
    async function verify(
      step: string,
      edit: Edit,
    ): Promise<{ status: unknown; output: string; code: unknown }> {
      const text = edited(source, ...edit);
      await writeFile(file, text);
      rmSync(join(folder, 'store'), { recursive: true, force: true });
      const options = { cwd: folder, encoding: 'utf8', timeout: 300_000 } as const;
      const { status, stdout, stderr } = spawnSync(
        join(labRoot, 'raft-lab'),
        ['verify', '--step', step],
        options,
      );
      const output = stdout + stderr;
      const line = Number(new RegExp(String.raw`${basename(file)}:(\d+)`).exec(output)?.[1]);
      return { status, output, code: text.split('\n')[line - 1]?.trim() };
    }

    test('stops at the first step, but its solution passes test cases, repeats a seed and shows its fields', async () => {
      const bare = await readFile(
        join(labRoot, 'examples/starters', language, relative(folder, file)),
        'utf8',
      );
      // Earlier releases of raft.rs lack this line.
      const released = bare.replace('#[derive(Debug)]', '');
      expect(await verify('1.1', [source, released])).toMatchObject({
        status: 1,
        output: expect.stringContaining('FAIL one-leader'),
      });
      const program = await build(edits.addsField.reduce((text, edit) => edited(text, ...edit), source));
      const names = ['one-vote', 'leads-and-commits', 'log-survives-restart'];
      expect(await outcomesOf(program, names)).toEqual(names.map(() => 'passed'));
      expect(await expectSeedToRepeat(program)).toMatchObject({ ...fields, journal: { $: 'Journal' } });
    });

    if (!runsAll ? ['go', 'java', 'rust'] : ['go'].includes(language)) return;

    test('lets the seed decide random numbers and the order of maps, and forgets static state', async () => {
      const text = edits.usesChance.reduce((result, edit) => edited(result, ...edit), source);
      const program = await build(text);
      const [count, ...chosen] = printsOf(program, 1, false);
      const [, ...others] = printsOf(program, 2, false);
      expect(count).toBe('1');
      expect(chosen.length).toBeGreaterThan(1);
      expect(chosen.filter((value, at) => value === others[at])).toEqual([]);
      await expectSeedToRepeat(program);
      // By now, the processes have run other nodes.
      for (const trace of [true, false, true, false])
        expect(printsOf(program, 1, trace)).toEqual([count, ...chosen]);
    });

    test.each(sampled(['panic', 'loop', 'wait', 'sleep']))('names the line of a %s', async (kind) => {
      const withBug = `${election}\n${bugs[kind]}`;
      // Go needs the import, which fits on the line of another.
      const edit: Edit =
        kind === 'sleep' && language === 'go'
          ? [source, edited(source, election, withBug).replace('"cmp"', '"cmp"; "time"')]
          : [election, withBug];
      // Only the panic is a failure. The other bugs say nothing about the node's Raft.
      expect(await verify('1.1', edit)).toMatchObject({
        status: kind === 'panic' ? 1 : 3,
        code: bugs[kind],
      });
    });

    test('names the line of a second vote', async () => {
      expect(await verify('1.2', edits.votesTwice)).toMatchObject({
        status: 1,
        code: expect.stringMatching(/voted_?for = .*request\.from/i),
      });
    });

    test("names the line of a follower's wrong commit index", async () => {
      expect(await verify('2.2', edits.commitsTooMuch)).toMatchObject({
        status: 1,
        code: expect.stringContaining(edits.commitsTooMuch[1]),
      });
    });
  });
}

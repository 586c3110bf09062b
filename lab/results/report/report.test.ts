import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, test } from '@jest/globals';
import { resultOf } from '../../check/testdata/results.ts';
import type { PropertyResult } from '../../check/property.ts';
import { factsOf } from '../../check/facts/facts.ts';
import { judge, type Judgement } from '../../check/verdict.ts';
import { renderHtml } from './html.ts';
import { renderJunit } from './junit.ts';
import { renderResults } from './results.ts';
import { renderSummary } from './summary.ts';
import { smallRun, smallRunInfo as info } from './testdata/small-run.ts';
import { writeReports } from './write-reports.ts';

const bad = smallRun({ stale: true });
const judgement = judge(bad);
const results = renderResults(judgement, info);

function withProperties(...properties: PropertyResult[]): Judgement {
  return {
    ...judgement,
    verdict: 'undecided',
    exitCode: 3,
    properties,
    notJudged: [],
    skipped: [],
    coverage: [],
  };
}

describe('results.json', () => {
  test('holds the verdict, its evidence and the numbers', () => {
    expect(results).toMatchObject({
      version: 1,
      verdict: 'fail',
      exitCode: 1,
      seed: 1903,
      cluster: 'process',
      nodes: 3,
      operations: { ok: 159, fail: 1, info: 1, total: 161 },
      coverage: [{ name: 'fault:kill', needed: 1, seen: 1 }],
      durationsMs: { start: 100, run: 1_900, check: 12 },
      notJudged: [
        { name: 'messages' },
        { name: 'available' },
        { name: 'membership' },
        { name: 'compaction' },
      ],
    });
    expect(results.properties[0]).toMatchObject({ name: 'linearizable', verdict: 'fail' });
    expect(results.properties[0]?.evidence[0]?.summary).toContain('v200');
  });

  test('measures answers from call to completion', () => {
    expect(results.latencyMs.write).toMatchObject({ count: 79 });
    expect(results.latencyMs.write?.p50).toBeCloseTo(6, 1);
    expect(results.latencyMs.read?.p50).toBeCloseTo(5, 1);
    expect(results.latencyMs.cas).toBeUndefined();
  });

  test('survives being written and read', () => {
    expect(JSON.parse(JSON.stringify(results))).toEqual(results);
  });
});

describe('junit.xml', () => {
  const one = (verdict: PropertyResult['verdict'], concern: PropertyResult['concern']): PropertyResult => ({
    ...resultOf('p', verdict, concern),
    evidence: [{ summary: 'a < b & "c"\u0001', events: [], details: ['<x>'] }],
  });
  const xmlOf = (property: PropertyResult) => renderJunit(withProperties(property), results);

  test('a violation is a failure, doubt and faults of the lab are errors', () => {
    expect(xmlOf(one('fail', 'safety'))).toContain('<failure type="safety"');
    expect(xmlOf(one('fail', 'liveness'))).toContain('<failure type="liveness"');
    expect(xmlOf(one('undecided', 'safety'))).toContain('<error type="undecided"');
    expect(xmlOf(one('fail', 'lab'))).toContain('<error type="lab"');
    expect(xmlOf(one('pass', 'safety'))).not.toMatch(/<failure|<error/);
  });

  test('what could not be judged is skipped, with the reason', () => {
    expect(renderJunit(judgement, results)).toContain(
      '<skipped message="no node lists the feature &quot;snapshot&quot;. Implement it',
    );
  });

  test('names a property the same in each run, so that CI systems know its history', () => {
    const again = renderResults(judgement, { ...info, runId: 'another-run' });
    const classes = [results, again].map((run) => renderJunit(judgement, run).match(/classname="[^"]*"/g));
    expect(classes[0]).toEqual(classes[1]);
    expect(renderJunit(judgement, again)).toContain('<property name="run" value="another-run"/>');
  });

  test('skips what is undecided because the lab ended the run at a violation', () => {
    const phases = new Map([...judgement.facts.phases].filter(([phase]) => phase !== 'recover'));
    const ended = { ...judgement, verdict: 'fail', facts: { ...judgement.facts, phases } } as const;
    const both = { ...ended, properties: [one('fail', 'safety'), one('undecided', 'liveness')] };
    expect(renderJunit(both, results)).toMatch(/failures="1" errors="0"/);
    expect(renderJunit({ ...both, verdict: 'undecided' }, results)).toMatch(/errors="1"/);
  });

  test('has the notes of the run, where there are any', () => {
    const notes = ['Answers were slow: 5 < 400 a second.'];
    expect(renderJunit(judgement, renderResults(judgement, { ...info, notes }))).toContain(
      '<system-out>Answers were slow: 5 &lt; 400 a second.</system-out>\n  </testsuite>',
    );
    expect(renderJunit(judgement, results)).not.toContain('system-out');
  });

  test('escapes what nodes say', () => {
    const xml = xmlOf(one('fail', 'safety'));
    expect(xml).toContain('message="a &lt; b &amp; &quot;c&quot;\ufffd"');
    expect(xml).toContain('  &lt;x&gt;');
  });

  test('counts', () => {
    expect(renderJunit(judgement, results)).toMatch(
      /<testsuites name="raft-lab" tests="20" failures="1" errors="2" skipped="10"/,
    );
  });
});

describe('the last screen', () => {
  test('says the verdict, the evidence, where the report is and how to see it again', () => {
    const text = renderSummary(judgement, results, info, { colour: false });
    expect(text).toMatch(/^\nFAIL The answers about x contradict each other\.\n/);
    expect(text).toMatch(/\n {2}6 {2}0\.812 s {2}A client asks n2 for x, and n2 says v200\.\n/);
    expect(text).toMatch(/What was seen: Stale read on key x/);
    expect(text).toMatch(/next +raft-lab test --seed 1903\n/);
    expect(text).toMatch(/✗ linearizable\n +process 0 at n2/);
    expect(text).toContain('v200');
    expect(text).toContain('report    store/20260102T030405-node/report.html');
    expect(text).toContain('again     raft-lab check store/20260102T030405-node');
    expect(text).not.toContain('\u001b');
  });

  test('begins with the steps of a small test, if there is one', () => {
    const steps = ['The others elect n2.', 'n1 is killed, and started again.'];
    const small = {
      ...info,
      smallTest: { steps, seen: 'n1 has lost entry 1', again: 'raft-lab again x.json' },
    };
    const text = renderSummary(judgement, renderResults(judgement, small), small, { colour: false });
    expect(text).toMatch(/ 2\. n1 is killed.*=> n1 has lost entry 1.*again x\.json.*0\.812 s/s);
    expect(renderHtml(judgement, renderResults(judgement, small), small)).toContain(`<li>${steps[1]}</li>`);
  });

  test('beside a failure, what is undecided is only named; alone, it is explained', () => {
    const text = renderSummary(judgement, results, info, { colour: false });
    expect(text).toContain('  ? every-voter-counts, budget');
    const good = smallRun({ stale: false });
    const doubtful = judge(good);
    const alone = renderSummary(doubtful, renderResults(doubtful, info), info, { colour: false });
    expect(alone).toMatch(/^\nUNDECIDED /);
    expect(alone).toContain('n1 was never cut off for the final reads.');
  });

  test.each([40, 60, 80, 120])('everything but commands is broken to fit %i columns', (columns) => {
    const text = renderSummary(judgement, results, info, { colour: false, columns });
    const long = text
      .split('\n')
      .filter((line) => line.length > columns && !/^ {2}(report|again|replay) /.test(line));
    expect(long).toEqual([]);
  });

  describe('shows the details of what went wrong', () => {
    const shown = (details: readonly string[], columns: number) =>
      renderSummary(
        withProperties({
          name: 'p',
          verdict: 'fail',
          concern: 'safety',
          evidence: [{ summary: 's', events: [], details }],
        }),
        results,
        info,
        { colour: false, columns },
      );
    const refusals = Array.from(
      { length: 20 },
      (_, n) => `n${n} at 12.345 s: process 3 was refused a change of the configuration: 503 no-leader`,
    );

    test.each([40, 80, 120])('whole, to the last word, at %i columns', (columns) => {
      const text = shown(refusals, columns);
      expect(text.replaceAll(/\s+/g, ' ')).toContain(refusals.at(-1));
      const whole = text.match(/503\s+no-leader/g)?.length ?? 0;
      expect(text).toContain(`… and ${20 - whole} more in report.html`);
      expect(whole).toBeGreaterThan(2);
    });

    test('a single line without end is cut, and cannot move the cursor', () => {
      const text = shown([`\u001b[2J\r${'x'.repeat(10_000)}`], 80);
      expect(text).not.toMatch(/[^\P{Cc}\n]/u);
      expect(text).toContain('xxx\n      …\n');
      expect(text.split('\n').length).toBeLessThan(40);
    });
  });

  test('says first in Chinese, when asked, what went wrong', () => {
    const text = renderSummary(judgement, results, info, { colour: false, language: 'zh', columns: 60 });
    expect(text).toMatch(/^\nFAIL 关于 x 的回答自相矛盾。\n/);
    expect(text).toMatch(/看到了什么: 键 x 上读到了旧值/);
    const sentence = /看到了什么: ([^]*?)\n\n/.exec(text)?.[1] ?? '';
    for (const line of sentence.split('\n')) expect(line.trim().length).toBeLessThan(40);
  });

  test('has colours when asked', () => {
    expect(renderSummary(judgement, results, info, { colour: true })).toContain('\u001b[41m');
  });
});

test('every report of a failure says which rule is broken, and one of a pass that no harm was seen', () => {
  const deed = { node: 'n1', atNs: 5e8, says: 'n1 voted twice.' };
  const cause = { rule: 'one-vote-a-term', says: 'n1 voted twice.', proof: [], deed } as const;
  const failed = { ...judgement, cause };
  const inWords = (of: Judgement) => renderSummary(of, renderResults(of, info), info, { colour: false });
  const right =
    'A node gives one vote a term, to the first candidate that asks and has a log as good as its own (Raft §5.2).';
  expect(inWords(failed)).toContain('FAIL n1 voted twice in one term.\n');
  expect(inWords(failed).replaceAll(/\s+/g, ' ')).toContain(`What Raft does: ${right}`);
  const html = renderHtml(failed, renderResults(failed, info), info);
  expect(html).toMatch(/<h1[^>]*>n1 voted twice in one term\.<\/h1>/);
  expect(html).toContain(`>${right}</p>`);
  const passed = { ...withProperties(), verdict: 'pass', cause } as const;
  const harmless = 'A rule was broken, and no harm was seen: n1 voted twice.';
  expect(inWords(passed)).toContain(harmless);
  expect(renderHtml(passed, renderResults(passed, info), info)).toContain(harmless);
});

describe('report.html', () => {
  test('tells of the violation step by step, and then has the evidence', () => {
    const html = renderHtml(judgement, results, info);
    expect(html.match(/data-picture=/g)).toHaveLength(6);
    expect(html.indexOf('id="story"')).toBeLessThan(html.indexOf('id="timeline"'));
    expect(html).toContain('read x → &quot;v200&quot;');
    expect(html).toMatch(/data-lines="\[\d+(,\d+)*\]"/);
  });

  test('what an early end left undecided is one line', () => {
    const end = bad.history.findIndex((event) => event.f === 'phase' && event.value === 'heal');
    const run = { plan: bad.plan, history: bad.history.slice(0, end) };
    const early = judge(run);
    const html = renderHtml(early, renderResults(early, info), info);
    expect(html.match(/<details class="line undecided">/g)).toHaveLength(1);
    expect(html).toContain(
      'Not decided, since the run ended before the cluster was healed: recovers, every-voter-counts',
    );
    expect(html.indexOf('Not decided')).toBeGreaterThan(html.indexOf('id="timeline"'));
  });

  test('says where to look, and explains the words of the lab', () => {
    const html = renderHtml(judgement, results, info);
    expect(html).toMatch(/read what the nodes printed from 0\.\d{3} s to 0\.\d{3} s: nodes\/n\d\.log/);
    expect(html).toContain('isolate n1 (bytes lost)');
    expect(html).toContain('A <b>process</b> is a client of the lab');
  });

  test('loads nothing from anywhere', () => {
    const html = renderHtml(judgement, results, info);
    expect(html).not.toMatch(/(src|href)=|@import|url\(|https?:\/\//);
  });

  test('what nodes and users say cannot become markup', () => {
    const evil = '</script><script>alert(1)</script><!--';
    const facts = factsOf({
      plan: bad.plan,
      history: bad.history.map((event) =>
        event.f === 'write' ? { ...event, value: `${evil}${event.value}`, error: evil } : event,
      ),
    });
    const evilJudgement = withProperties({
      name: 'alive',
      verdict: 'fail',
      concern: 'safety',
      evidence: [{ summary: evil, events: [], details: [evil] }],
    });
    const html = renderHtml({ ...evilJudgement, facts }, results, { ...info, node: evil, notes: [evil] });
    expect(html).not.toContain(evil);
    expect(html.match(/<script/g)).toHaveLength(2);
    expect(html.match(/<\/script>/g)).toHaveLength(2);
  });

  test('a run that ended before anything happened has a page too', () => {
    const run = { plan: bad.plan, history: [] };
    const none = judge(run);
    expect(renderHtml(none, renderResults(none, info), info)).toContain('<h1>undecided</h1>');
  });
});

describe('writing', () => {
  test('puts the three files into the directory', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'raft-lab-report-'));
    try {
      await writeReports(judgement, { ...info, directory });
      expect((await readdir(directory)).toSorted()).toEqual(['junit.xml', 'report.html', 'results.json']);
      expect(JSON.parse(await readFile(join(directory, 'results.json'), 'utf8'))).toEqual(results);
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  test('whoever finds results.json finds it whole, and the page beside it', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'raft-lab-report-'));
    const [written, page] = [join(directory, 'results.json'), join(directory, 'report.html')];
    try {
      for (let round = 0; round < 20; round += 1) {
        let isWriting = true;
        const writing = writeReports(judgement, { ...info, directory }).finally(() => (isWriting = false));
        // It looks between any two steps of the writer.
        while (isWriting) {
          await nextTurn();
          if (!existsSync(written)) continue;
          expect(JSON.parse(readFileSync(written, 'utf8'))).toEqual(results);
          expect(readFileSync(page, 'utf8')).toContain('</html>');
        }
        await writing;
        await Promise.all([rm(written), rm(page)]);
      }
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  test('a directory that cannot take them is the store’s error', async () => {
    const nowhere = join(tmpdir(), 'raft-lab-no-such-directory', 'run');
    await expect(writeReports(judgement, { ...info, directory: nowhere })).rejects.toMatchObject({
      code: 'store',
    });
  });
});

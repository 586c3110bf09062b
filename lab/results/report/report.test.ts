import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, test } from '@jest/globals';
import { runJunit } from '../../stages/testdata/ci-reports.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { markup } from '../../support/escape.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import { notationHelp } from './html-page.ts';
import { resultOf } from '../../check/testdata/results.ts';
import type { PropertyResult } from '../../check/property.ts';
import { factsOf } from '../../check/facts/facts.ts';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge, type Judgement } from '../../check/verdict.ts';
import { renderHtml } from './html.ts';
import { renderResults } from './results.ts';
import { runFailure } from './run-failure.ts';
import type { RunInfo } from './run-info.ts';
import { smallRun, smallRunInfo as info } from './testdata/small-run.ts';
import { terminalText } from './testdata/terminal-text.ts';
import { writeReports } from './write-reports.ts';
import { viewIn } from './testdata/views.ts';

const bad = smallRun({ stale: true });
const judgement = judge(bad);
const results = renderResults(judgement, info);
const reproduced = {
  ...info,
  reproducer: {
    steps: ['n2 is elected.', 'n1 is killed and restarted.'],
    seen: 'n1 has lost entry 1',
    again: 'raft-lab replay x.json',
  },
};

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

/** Returns what the command line prints at the end of a run. */
function summaryOf(
  of: Judgement,
  options: Parameters<typeof terminalText>[2] = {},
  run: RunInfo = info,
): string {
  return terminalText(of, run, options);
}

describe('results.json', () => {
  test('contains the verdict, the evidence and the statistics', () => {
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

  test('measures latency from invocation to completion', () => {
    expect(results.latencyMs.write).toMatchObject({ count: 79 });
    expect(results.latencyMs.write?.p50).toBeCloseTo(6, 1);
    expect(results.latencyMs.read?.p50).toBeCloseTo(5, 1);
    expect(results.latencyMs.cas).toBeUndefined();
  });

  test('survives a JSON round trip', () => {
    expect(JSON.parse(JSON.stringify(results))).toEqual(results);
  });
});

describe('junit.xml', () => {
  const propertyWith = (
    verdict: Parameters<typeof resultOf>[1],
    concern: PropertyResult['concern'],
  ): PropertyResult =>
    resultOf('p', verdict, concern, [{ summary: 'a < b & "c"\u0001', events: [], details: ['<x>'] }]);
  const xmlOf = (property: PropertyResult) => runJunit(withProperties(property), info);

  test('a violation is a failure; an inconclusive check and a lab failure are errors', () => {
    expect(xmlOf(propertyWith('fail', 'safety'))).toContain('<failure type="safety"');
    expect(xmlOf(propertyWith('fail', 'liveness'))).toContain('<failure type="liveness"');
    expect(xmlOf(propertyWith('undecided', 'safety'))).toContain('<error type="undecided"');
    expect(xmlOf(propertyWith('fail', 'lab'))).toContain('<error type="lab"');
    expect(xmlOf(propertyWith('pass', 'safety'))).not.toMatch(/<failure|<error/);
  });

  test('a skipped check is a skipped test case with its reason', () => {
    expect(runJunit(judgement, info)).toMatch(
      /name="compaction"><skipped message="[^"]*&quot;snapshot&quot;/,
    );
  });

  test('uses the same class names in every run, so that CI systems can track each property', () => {
    const again = { ...info, runId: 'another-run' };
    const classes = [info, again].map((run) => runJunit(judgement, run).match(/classname="[^"]*"/g));
    expect(classes[0]).toEqual(classes[1]);
    expect(runJunit(judgement, again)).toContain('<property name="run" value="another-run"/>');
  });

  test('marks inconclusive properties as skipped if the run was stopped at a violation', () => {
    const phases = new Map([...judgement.facts.phases].filter(([phase]) => phase !== 'recover'));
    const ended = { ...judgement, verdict: 'fail', facts: { ...judgement.facts, phases } } as const;
    const both = {
      ...ended,
      properties: [propertyWith('fail', 'safety'), propertyWith('undecided', 'liveness')],
    };
    expect(runJunit(both, info)).toMatch(/failures="1" errors="0"/);
    expect(runJunit({ ...both, verdict: 'undecided' }, info)).toMatch(/errors="1"/);
  });

  test('contains the notes of the run, if there are any', () => {
    const notes = ['slow: 5 < 400/s'];
    expect(runJunit(judgement, { ...info, notes })).toContain(
      '<system-out>slow: 5 &lt; 400/s</system-out>\n  </testsuite>',
    );
    expect(runJunit(judgement, info)).not.toContain('system-out');
  });

  test('escapes text that comes from nodes', () => {
    const xml = xmlOf(propertyWith('fail', 'safety'));
    expect(xml).toContain('message="a &lt; b &amp; &quot;c&quot;\ufffd"');
    expect(xml).toContain('  &lt;x&gt;');
  });

  test('counts tests, failures, errors and skips', () => {
    expect(runJunit(judgement, info)).toMatch(
      /<testsuites name="raft-lab" tests="20" failures="1" errors="2" skipped="10"/,
    );
  });
});

describe('the terminal summary', () => {
  test('of a failure shows the verdict, the steps, the report path and the replay command', () => {
    const text = summaryOf(judgement);
    expect(text).toMatch(/^\nFAIL .*\bx\b/);
    expect(text).toMatch(/\n {2}0\.812 s {2}.*n2.*v200/);
    expect(text).toMatch(/replay +raft-lab replay \S+\/reproducer\.json\n/);
    expect(text).toContain(`${info.directory}/report.html\n`);
    expect(text).not.toContain('\u001b');
  });

  test('offers the reproducer as the replay, and leaves its steps to the report', () => {
    const { steps, again } = reproduced.reproducer;
    expect(runFailure(judgement, reproduced)).toMatchObject({
      replay: again,
      links: [],
    });
    const html = renderHtml(judgement, renderResults(judgement, reproduced), reproduced);
    expect(html).toContain(`<li>${steps[1]}</li>`);
  });

  test('explains inconclusive properties, but only counts them if another property failed', () => {
    expect(runFailure(judgement, info).counts).toContainEqual([
      'inconclusive',
      expect.stringMatching(/^2:/),
      'detail',
    ]);
    const alone = summaryOf(judge(smallRun({ stale: false })));
    expect(alone).toMatch(/^\nUNDECIDED /);
    expect(alone).toMatch(/reason .*\(every-voter-counts\): .*\bn1\b/);
  });

  test.each([40, 60, 80, 120])('wraps everything except commands to %i columns', (columns) => {
    const lines = summaryOf(judgement, { columns }).split('\n');
    expect(
      lines.filter((line) => line.length > columns && !/^ {2}(output|replay|report) /.test(line)),
    ).toEqual([]);
  });

  describe('the details of a run without a verdict', () => {
    const shown = (details: readonly string[], columns: number) =>
      summaryOf(
        withProperties(resultOf('p', 'undecided', 'safety', [{ summary: 's', events: [], details }])),
        { columns },
      );
    const refusals = Array.from(
      { length: 20 },
      (_, n) => `n${n} at 12.345 s: process 3 was refused a change of the configuration: 503 no-leader`,
    );

    test('end with the latest, and count those that are left to the report', () => {
      const text = shown(refusals, 120);
      expect(text).toContain(refusals.at(-1));
      const whole = text.match(/503 no-leader/g)?.length ?? 0;
      expect(text).toMatch(new RegExp(`… ${20 - whole}\\b`));
      expect(whole).toBeGreaterThan(2);
    });

    test('are truncated if one line is very long, and cannot contain control characters', () => {
      const text = shown([`\u001b[2J\r${'x'.repeat(10_000)}`], 80);
      expect(text).not.toMatch(/[^\P{Cc}\n]/u);
      expect(text).toContain('xxx…\n');
      expect(text.split('\n').length).toBeLessThan(40);
    });
  });

  test('shows the story in Chinese on request, and wraps it by display width', () => {
    const text = summaryOf(judgement, { language: 'zh', columns: 60 });
    expect(text).toMatch(/^\nFAIL n2 \p{Script=Han}/u);
    const chinese = text.split('\n').map((line) => line.match(/\p{Script=Han}/gu)?.length ?? 0);
    expect(chinese.filter((count) => count > 0).length).toBeGreaterThan(6);
    // A Chinese character is two columns wide.
    expect(Math.max(...chinese)).toBeLessThanOrEqual(30);
  });

  test('matches the golden file', () => {
    const inconclusive = judge(smallRun({ stale: false }));
    const screens = [
      summaryOf(judgement, {}, reproduced),
      summaryOf(judgement, { language: 'zh', columns: 60 }),
      summaryOf(inconclusive),
    ];
    expectGolden(screens.join('\n'), new URL('testdata/summary.txt', import.meta.url));
  });

  test('shows only the cause after a failure of the lab', () => {
    const message = 'this machine refused a namespace';
    const failed = judge(
      new RunBuilder().phase(0, 'start').observe(1, { f: 'lab-failure', value: { message } }).build(),
    );
    const text = summaryOf(failed);
    expect(failed.verdict).toBe('error');
    expect(text).toContain(message);
    const others = [...failed.properties, ...failed.skipped].filter(({ name }) => name !== 'lab');
    expect(others.length).toBeGreaterThan(10);
    expect(others.filter(({ name }) => text.includes(name))).toEqual([]);
  });

  test('quotes the first exception of any node if the run is inconclusive', () => {
    const panic = (seconds: string, line: number): string =>
      `panic: nil map\n\ngoroutine 7 [running]:\nmain.vote()\n\t/src/raft.go:${line} +0x1`.replaceAll(
        /^/gm,
        `    ${seconds} s  `,
      );
    const logs = new Map([
      ['n1', panic('0.900', 11)],
      ['n2', panic('0.400', 22)],
    ]);
    const text = summaryOf({ ...judgement, verdict: 'undecided', facts: { ...judgement.facts, logs } });
    expect(text).toMatch(/panic: nil map .*n2.*0\.400.*\n.*raft\.go:22/);
    expect(text).toContain(`${info.directory}/nodes\n`);
  });

  test('uses colours on request', () => {
    expect(summaryOf(judgement, { colour: true })).toContain('\u001b[41m');
  });
});

test('reports name the violated rule: below the failed check, and in a note of a passed run', () => {
  const action = { node: 'n1', atNs: 5e8, says: 'n1 voted twice.' };
  const cause = { rule: 'one-vote-a-term', says: 'n1 voted twice.', proof: [], deed: action } as const;
  const failed = { ...judgement, cause };
  const story = buildStory(failed);
  expect(story).toMatchObject({ rule: cause.rule, node: 'n1' });
  const [headline, correct] = [story?.headline.en, story?.correctBehaviour?.en];
  expect(headline).toBe(buildStory({ ...judgement, cause: undefined })?.headline.en);
  expect(summaryOf(failed)).toContain(action.says);
  expect(correct).toContain('§5.2');
  expect(summaryOf(failed)).toContain(`FAIL ${headline}\n`);
  expect(summaryOf(failed).replaceAll(/\s+/g, ' ')).toContain(correct);
  const html = renderHtml(failed, renderResults(failed, info), info);
  expect(html).toContain(markup`>${headline ?? ''}</h1>`.text);
  expect(html).toContain(markup`>${correct ?? ''}</p>`.text);
  const passed = { ...withProperties(), verdict: 'pass', cause } as const;
  expect(summaryOf(passed).replaceAll(/\s+/g, ' ')).toContain(cause.says);
  expect(renderHtml(passed, renderResults(passed, info), info)).toContain(cause.says);
});

describe('report.html', () => {
  test('shows the story step by step, followed by the evidence', () => {
    const html = renderHtml(judgement, results, info);
    expect(viewIn(html).captions).toHaveLength(6);
    expect(html.indexOf('id="story"')).toBeLessThan(html.indexOf('id="timeline"'));
    expect(html).toContain('read x → &quot;v200&quot;');
    expect(html).toMatch(/data-lines="\[\d+(,\d+)*\]"/);
  });

  test('collapses the inconclusive properties of a run that was stopped early into one line', () => {
    const end = bad.history.findIndex((event) => event.f === 'phase' && event.value === 'heal');
    const run = { plan: bad.plan, history: bad.history.slice(0, end) };
    const early = judge(run);
    const html = renderHtml(early, renderResults(early, info), info);
    expect(html.match(/<details class="line undecided">/g)).toHaveLength(1);
    expect(html).toMatch(/<details class="line undecided"><summary>.*: recovers, every-voter-counts/);
    expect(html.indexOf('class="line undecided"')).toBeGreaterThan(html.indexOf('id="timeline"'));
  });

  test('points to the node logs, names the faults and explains the notation', () => {
    const html = renderHtml(judgement, results, info);
    expect(html).toMatch(/0\.\d{3} s\D+0\.\d{3} s: nodes\/n\d\.log/);
    expect(html).toMatch(/<code>isolate-1<\/code><\/td><td>isolate n1/);
    expect(html).toContain(notationHelp.text);
  });

  test('loads no external resources', () => {
    const html = renderHtml(judgement, results, info);
    expect(html).not.toMatch(/(src|href)=|@import|url\(|https?:\/\//);
  });

  test('escapes text that comes from nodes and users', () => {
    const evil = '</script><script>alert(1)</script><!--';
    const facts = factsOf({
      plan: bad.plan,
      history: bad.history.map((event) =>
        event.f === 'write' ? { ...event, value: `${evil}${event.value}`, error: evil } : event,
      ),
    });
    const evilJudgement = withProperties(
      resultOf('alive', 'fail', 'safety', [{ summary: evil, events: [], details: [evil] }]),
    );
    const html = renderHtml({ ...evilJudgement, facts }, results, { ...info, node: evil, notes: [evil] });
    expect(html).not.toContain(evil);
    expect(html.match(/<script/g)).toHaveLength(3);
    expect(html.match(/<\/script>/g)).toHaveLength(3);
  });

  test('can be rendered for an empty history', () => {
    const run = { plan: bad.plan, history: [] };
    const none = judge(run);
    expect(renderHtml(none, renderResults(none, info), info)).toContain('class="badge undecided"');
  });
});

describe('writeReports', () => {
  test('writes the report files', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'raft-lab-report-'));
    try {
      await writeReports(judgement, { ...info, directory });
      expect((await readdir(directory)).toSorted()).toEqual(['report.html', 'results.json']);
      expect(JSON.parse(await readFile(join(directory, 'results.json'), 'utf8'))).toEqual(results);
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  test('results.json appears atomically, and only after report.html is complete', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'raft-lab-report-'));
    const [written, page] = [join(directory, 'results.json'), join(directory, 'report.html')];
    try {
      for (let round = 0; round < 20; round += 1) {
        let isWriting = true;
        const writing = writeReports(judgement, { ...info, directory }).finally(() => (isWriting = false));
        // Check the files on every iteration of the event loop, to catch any intermediate state of the
        // writer.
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

  test('throws a store error if the directory cannot be written', async () => {
    const nowhere = join(tmpdir(), 'raft-lab-no-such-directory', 'run');
    await expect(writeReports(judgement, { ...info, directory: nowhere })).rejects.toMatchObject({
      code: 'store',
    });
  });
});

/** Renders each kind of HTML and XML that the lab writes. */
import type { Run } from '../../../../check/facts/facts.ts';
import { judge } from '../../../../check/verdict.ts';
import { selectCases } from '../../../../conformance/cases/all-cases.ts';
import { failedCase, withTranscript } from '../../../../conformance/fixture/case-result.ts';
import { renderHtml } from '../../../../results/report/html.ts';
import { renderResults } from '../../../../results/report/results.ts';
import type { RunInfo } from '../../../../results/report/run-info.ts';
import { smallRun, smallRunInfo } from '../../../../results/report/testdata/small-run.ts';
import { comparePage } from '../../../../results/serve/compare-page.ts';
import { livePage } from '../../../../results/serve/live-page.ts';
import { frequentParts, perSecondParts } from '../../../../results/serve/live-parts.ts';
import { LiveRun } from '../../../../results/serve/live-run.ts';
import { outcomeOf } from '../../../../results/serve/outcome.ts';
import { messagePage } from '../../../../results/serve/served-page.ts';
import { runsPage } from '../../../../results/serve/runs-page.ts';
import type { ResultsExcerpt } from '../../../../results/serve/stored-runs.ts';
import { runJunit } from '../../../../stages/testdata/ci-reports.ts';
import { joined } from '../../../../support/escape.ts';
import { courseGrade, unreadable } from '../../testdata/course-class.ts';
import { smallClass } from '../../testdata/small-class.ts';
import { renderAll } from '../outputs.ts';
import { casesJunit, casesPage } from '../../../../conformance/testdata/concluded.ts';

type Pages = Readonly<Record<string, string>>;

/** Returns the pages by name. Every name, key, value and output in them contains `text`. */
export function pagesWith(text: string): Pages {
  return { ...runPages(text), ...conformancePages(text), ...classPages(text) };
}

/** Returns a copy of `data` in which `text` follows each string that `isChosen`. */
function appended<T>(data: T, text: string, isChosen: (value: string, field: string) => boolean): T {
  return JSON.parse(JSON.stringify(data), (field, value: unknown) =>
    typeof value === 'string' && isChosen(value, field) ? value + text : value,
  ) as T;
}

function runPages(text: string): Pages {
  const { plan, history } = smallRun({ stale: true });
  const run: Run = appended({ plan, history }, text, (value) => /^([nv]\d+|[xy]|\w+-1)$/.test(value));
  const step = { line: 1, excerpt: [{ line: 1, text }], printed: [text], sentence: text, atNs: 0 };
  const info: RunInfo = {
    ...smallRunInfo,
    runId: text,
    node: text,
    directory: text,
    replay: text,
    known: text,
    notes: [text],
    reproducer: { steps: [text], seen: text, again: text },
    source: { headline: text, stalls: text, steps: [{ ...step, kind: 'failure', node: text, file: text }] },
  };
  const judgement = judge(run);
  const results = renderResults(judgement, info);
  const excerpt = JSON.parse(JSON.stringify(results)) as ResultsExcerpt;
  const stored = { id: text, state: { kind: 'judged', results: excerpt } } as const;
  const live = new LiveRun({ ...run.plan, workload: { ...run.plan.workload, rate: 1 } });
  for (const event of run.history.filter(({ time }) => time < 800e6)) live.see(event);
  return {
    'run report': renderHtml(judgement, results, info),
    'run JUnit': runJunit(judgement, info),
    'list of runs': runsPage(text, [stored], { text, state: '' }),
    comparison: comparePage({ id: text, results: excerpt }, { id: text, results: { ...excerpt, seed: 1 } }),
    'live page': livePage(text, text, run.plan, true),
    'live updates': joined(Object.values({ ...frequentParts(live, true), ...perSecondParts(live) })).text,
    'live outcome': outcomeOf(text, stored).text,
    message: messagePage(text, text),
  };
}

function conformancePages(text: string): Pages {
  const deviation = {
    concern: 'safety',
    rule: 'one-vote-a-term',
    expected: text,
    seen: text,
    isTimingIndependent: true,
    stepsRun: 1,
  } as const;
  const results = selectCases('one-vote').flatMap((testCase) =>
    ['new', 'expected'].map((name) =>
      withTranscript(failedCase({ ...testCase, name: name + text, says: text }, deviation), {
        transcript: [{ kind: 'request', topic: 'election', from: text, to: 'n1', says: text, atMs: 1 }],
        events: [],
      }),
    ),
  );
  const expected = { file: text, entries: [{ case: `expected${text}`, reason: text }] };
  return {
    'conformance report': casesPage(results, { expected, lessonOf: () => ({ text, href: text }) }, text),
    'conformance JUnit': casesJunit(results),
  };
}

function classPages(text: string): Pages {
  const fields = 'id name says why summary seen again replay run digest property reason comment'.split(' ');
  const reviewed = courseGrade(unreadable, { items: { '3a/elects': { points: 1, comment: 'Late.' } } });
  const grades = appended(
    [...smallClass(), reviewed],
    text,
    (_, field) => fields.includes(field) || /^\d+$/.test(field),
  );
  const workers = [{ name: text, busy: 1, processes: 1, measured: { factor: 1, says: text } }];
  const files = [...renderAll(grades, { title: text, cluster: 'process', workers })];
  return Object.fromEntries(
    files
      .filter(([path]) => /\.(html|xml)$/.test(path))
      .map(([path, page]) => [`class ${path.replace(text, '')}`, page]),
  );
}

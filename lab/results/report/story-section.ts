/** Renders the explanation of a failed run in `report.html`: the step-by-step view, and what to do next. */
import { markup, type Markup } from '../../support/escape.ts';
import { raftRules } from '../../check/rules/rules.ts';
import type { Story } from '../../explain/story/story.ts';
import { describeShrunk, unshrunkCaveat } from './failed-scenario.ts';
import { bilingual } from './html-page.ts';
import type { Judgement } from '../../check/verdict.ts';
import { describeFailureFaults } from './failure-faults.ts';
import { nextCommand, type RunInfo } from './run-info.ts';
import { renderViewer, type ViewerContent } from './viewer.ts';

const texts = {
  play: { en: 'To watch this run:', zh: '观看这次运行：' },
  correct: { en: 'See the correct behaviour in the playground:', zh: '在演示页中观看正确的做法：' },
  reproducer: { en: 'Minimal reproducer (single node)', zh: '最小复现用例（单节点）' },
  scenario: { en: 'Shrunk scenario', zh: '缩减后的场景' },
  shrunkRun: { en: 'See this scenario fail, step by step', zh: '逐步查看这个场景如何失败' },
  faults: { en: 'Faults before the failure', zh: '失败之前的故障' },
  replay: { en: 'To replay it:', zh: '重放：' },
  known: { en: 'The same bug in other projects:', zh: '其他项目中的同类缺陷：' },
  afterFix: { en: 'After fixing the bug, run:', zh: '修复之后，运行：' },
} as const;

export function storySection(story: Story, view: ViewerContent, info: RunInfo): Markup {
  const { playground, known, source: { stalls = '' } = {} } = info;
  return renderViewer('story', view, {
    below: [
      ...(story.isShrunk || !story.steps.some(({ isFault }) => isFault)
        ? []
        : [bilingual('p', unshrunkCaveat)]),
      ...(stalls === '' ? [] : [markup`<p class="small">${stalls}</p>`]),
      ...reproducerSection(info),
      ...scenarioSection(info),
      markup`<p>${bilingual('span', playground === undefined ? texts.afterFix : texts.play)} <code>${nextCommand(info)}</code></p>`,
      ...(known === undefined || !story.isDiagnosisObserved
        ? []
        : [markup`<p>${bilingual('span', texts.known)} ${known}</p>`]),
      ...playgroundCommand(story, info),
    ],
  });
}

export function faultsSection(judgement: Judgement): Markup[] {
  const items = describeFailureFaults(judgement).map((line) => markup`<li>${line}</li>`);
  if (items.length === 0) return [];
  return [markup`<section>${bilingual('h2', texts.faults)}<ul>${items}</ul></section>`];
}

/** Renders the reproducer's steps and its replay command. */
function reproducerSection({ reproducer: test }: RunInfo): Markup[] {
  if (test === undefined) return [];
  return [
    markup`<div class="reproducer">`,
    bilingual('h2', texts.reproducer),
    markup`<ol>${test.steps.map((step) => markup`<li>${step}</li>`)}</ol>`,
    markup`<p><b>${test.seen}</b></p>`,
    markup`<p>${bilingual('span', texts.replay)} <code>${test.again}</code></p>`,
    markup`</div>`,
  ];
}

function scenarioSection({ shrunkScenario: shrunk }: RunInfo): Markup[] {
  if (shrunk === undefined) return [];
  if ('reason' in shrunk) return [markup`<p class="small">There is ${describeShrunk(shrunk)}.</p>`];
  return [
    markup`<div class="reproducer">`,
    bilingual('h2', texts.scenario),
    markup`<pre>${shrunk.text}</pre>`,
    markup`<p>The run was ${describeShrunk(shrunk)}.</p>`,
    ...(shrunk.report === undefined
      ? []
      : [markup`<p><a href="${shrunk.report}">${bilingual('span', texts.shrunkRun)}</a></p>`]),
    markup`<p>${bilingual('span', texts.replay)} <code>${shrunk.replay ?? ''}</code></p>`,
    markup`</div>`,
  ];
}

/** Gives the command for the playground scenario in which correct nodes face the same situation. */
function playgroundCommand({ rule }: Story, { command }: RunInfo): Markup[] {
  const scenario = rule && raftRules[rule].tour;
  if (scenario === undefined) return [];
  return [markup`<p>${bilingual('span', texts.correct)} <code>${command} playground ${scenario}</code></p>`];
}

/** Renders the explanation of a failed run in `report.html`: the step-by-step view, and what to do next. */
import { markup, type Markup } from '../../support/escape.ts';
import { raftRules } from '../../check/rules/rules.ts';
import type { Story } from '../../explain/story/story.ts';
import type { Text } from '../../explain/story/text.ts';
import { describeReproducer, unshrunkCaveat } from './failed-scenario.ts';
import { bilingual } from './html-page.ts';
import type { Judgement } from '../../check/verdict.ts';
import { describeFailureFaults } from './failure-faults.ts';
import { replayOf, reproducingScenario, type RunInfo } from './run-info.ts';
import { renderViewer, type ViewerContent } from './viewer.ts';

const texts = {
  play: { en: 'To watch this run:', zh: '观看这次运行：' },
  correct: { en: 'See the correct behaviour in the playground:', zh: '在演示页中观看正确的做法：' },
  singleNode: { en: 'A single node shows this bug too', zh: '单个节点也会出现这个缺陷' },
  scenario: { en: 'Reproducer', zh: '复现用例' },
  shrunkRun: { en: 'See the reproducer fail, step by step', zh: '逐步查看复现用例如何失败' },
  faults: { en: 'Faults before the failure', zh: '失败之前的故障' },
  replay: { en: 'Replay (passes once the bug is fixed):', zh: '重放（缺陷修复后即通过）：' },
  known: { en: 'The same bug in other projects:', zh: '其他项目中的同类缺陷：' },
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
      ...commandLine(texts.replay, replayOf(info)),
      ...commandLine(texts.play, playground),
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

function commandLine(text: Text, command: string | undefined): Markup[] {
  return command === undefined ? [] : [markup`<p>${bilingual('span', text)} <code>${command}</code></p>`];
}

function reproducerSection({ reproducer: test }: RunInfo): Markup[] {
  if (test === undefined) return [];
  return [
    markup`<div class="reproducer">`,
    bilingual('h2', texts.singleNode),
    markup`<ol>${test.steps.map((step) => markup`<li>${step}</li>`)}</ol>`,
    markup`<p><b>${test.seen}</b></p>`,
    markup`</div>`,
  ];
}

function scenarioSection(info: RunInfo): Markup[] {
  const shrunk = reproducingScenario(info);
  if (shrunk === undefined) return [];
  return [
    markup`<div class="reproducer">`,
    bilingual('h2', texts.scenario),
    markup`<pre>${shrunk.text}</pre>`,
    markup`<p>${describeReproducer(shrunk)}</p>`,
    ...(shrunk.report === undefined
      ? []
      : [markup`<p><a href="${shrunk.report}">${bilingual('span', texts.shrunkRun)}</a></p>`]),
    markup`</div>`,
  ];
}

/** Gives the command for the playground scenario in which correct nodes face the same situation. */
function playgroundCommand({ rule }: Story, { command }: RunInfo): Markup[] {
  const scenario = rule && raftRules[rule].tour;
  return commandLine(texts.correct, scenario && `${command} playground ${scenario}`);
}

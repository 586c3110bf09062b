/** All answers as a page: for each broken rule the conversation that shows it, drawn and in words. */
import { diagramCss } from '../diagram/colours.ts';
import { drawKey, keyCss } from '../diagram/key.ts';
import { escaped } from '../escape.ts';
import { htmlPage } from '../report/html-page.ts';
import { brokenAnswers, mistakeIn, mistakeInSteps, type DrawnPlays, type MistakeInWords } from './answers.ts';
import type { RuleAnswer } from './ask-question.ts';
import { drawConversation } from './draw-conversation.ts';
import { renderConversation } from './render-answers.ts';

const css = [
  'main{max-width:60rem;margin:auto;padding:1rem}',
  'h1{font-size:1.5rem}h2{font-size:1.1rem;margin:0}',
  'section{border:1px solid var(--line);border-left:4px solid var(--failed);border-radius:6px;padding:1rem;margin:1rem 0;overflow-x:auto}',
  'dl{display:grid;grid-template-columns:max-content 1fr;gap:.2rem 1rem}dt{color:var(--soft)}dd{margin:0}',
  'pre{font-size:12px;overflow-x:auto}table{border-collapse:collapse;width:100%}td{padding:.15rem .6rem .15rem 0;vertical-align:top}',
  '.broken{color:var(--failed)}svg{max-width:100%;height:auto}',
].join('\n');

export function answersPage(answers: readonly RuleAnswer[], node: string, drawn?: DrawnPlays): string {
  const broken = brokenAnswers(answers);
  const failure = drawn?.failure;
  const mistakes = [...broken.map(mistakeIn), ...(failure === undefined ? [] : [mistakeInSteps(failure)])];
  const kept = answers.filter(({ outcome }) => outcome === 'kept').length;
  return htmlPage(`Rules of Raft: ${node}`, [diagramCss, keyCss, css].join('\n'), [
    '<main>',
    `<h1>${headlineOf(broken.length, failure !== undefined)}</h1>`,
    `<p class="soft">${escaped(node)}: one real node, whose peers the lab played. ${kept} of ${answers.length} questions were answered rightly.</p>`,
    ...(drawn === undefined
      ? []
      : [`<p class="soft">Drawn steps showed no mistake ${drawn.held} times.</p>`]),
    ...(mistakes.length === 0 ? [] : [drawKey('en', ['messages'])]),
    ...mistakes.map(section),
    '<table>',
    ...answers.map(({ outcome, question }) => {
      const word = {
        kept: 'ok',
        broken: question.isAdvice === true ? 'hint' : 'broken',
        'not-set-up': 'not set up',
        'not-asked': 'not asked',
      };
      return `<tr><td class="${outcome === 'broken' ? 'broken' : 'soft'}">${word[outcome]}</td><td class="soft">${escaped(question.source)}</td><td>${escaped(question.says)}</td></tr>`;
    }),
    '</table>',
    '</main>',
  ]);
}

function headlineOf(broken: number, isWrongInSteps: boolean): string {
  if (broken > 0) return `${broken} ${broken === 1 ? 'question shows' : 'questions show'} a broken rule`;
  return isWrongInSteps ? 'Drawn steps show a mistake' : 'Every rule that was asked is kept';
}

function section({ name, says, rows, conversation }: MistakeInWords): string {
  return [
    `<section id="${name}"><h2>${escaped(says)}</h2>`,
    `<dl>${rows.map(([label, text]) => `<dt>${label}</dt><dd>${escaped(text)}</dd>`).join('')}</dl>`,
    drawConversation(conversation, 'broken'),
    `<pre>${escaped(renderConversation(conversation).join('\n'))}</pre></section>`,
  ].join('\n');
}

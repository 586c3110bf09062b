import { reportedJudgement } from '../../../check/expected/compare-run.ts';
import type { Judgement } from '../../../check/verdict.ts';
import type { Language } from '../../../explain/story/text.ts';
import { runResult } from '../../../stages/run-result.ts';
import { runPassScreen } from '../../../stages/verdict-screen.ts';
import { interruptLines, outcomeLines, passLines } from '../outcome-screen.ts';
import { renderFailure } from '../render-failure.ts';
import type { RunInfo } from '../run-info.ts';
import { runFailure } from '../run-failure.ts';
import { runInterruptScreen } from '../run-interrupt.ts';
import type { TerminalOptions } from '../terminal-style.ts';

/** Renders the screen with which a run ends. A failure keeps the rows that the terminal leaves to the report. */
export function terminalText(
  whole: Judgement,
  info: RunInfo,
  { language = 'en', ...options }: TerminalOptions & { readonly language?: Language } = {},
): string {
  const judgement = reportedJudgement(whole);
  const lines =
    info.isInterrupted === true
      ? outcomeLines(runInterruptScreen(judgement, info, language), interruptLines, options)
      : judgement.verdict === 'pass'
        ? outcomeLines(runPassScreen(runResult(whole, info), language), passLines - 1, options)
        : [renderFailure(runFailure(judgement, info, language), options)];
  return ['', ...lines, ''].join('\n');
}

/** Renders a history and its verdict as one self-contained HTML file. */
import { anyModel, type Model, type ModelState } from '../model.ts';
import type { Operation } from '../operation.ts';
import { splitByKey } from '../partitions.ts';
import type { CheckResult, Verdict, VerboseResult, Wording } from '../result.ts';
import { finiteOrNull, keyData, type KeyData } from './key-data.ts';
import { pageScript } from './page-script.ts';
import { pageStyle } from './page-style.ts';

/** An interval shown alongside the operations, for example a fault or a leader's term. */
export interface Annotation {
  /**
   * The name of the row that shows the annotation. These rows appear above the clients' rows, and annotations
   * can share a row.
   */
  readonly row: string;
  readonly label: string;
  /** The start and end of the interval, on the same scale as the operations' `call` and `return`. */
  readonly from: number;
  readonly to: number;
}

export interface VisualizationOptions {
  readonly title?: string;
  /**
   * Converts a `call` or `return` to milliseconds for the time axis. Without it, the axis shows the raw
   * numbers.
   */
  readonly time?: (position: number) => number;
  readonly wording?: Wording;
  readonly annotations?: readonly Annotation[];
}

export interface Visualization<State extends ModelState, Input, Output> extends VisualizationOptions {
  /** The model, which describes the operations and states. */
  readonly model: Model<State, Input, Output>;
  readonly history: readonly Operation<Input, Output>[];
  /**
   * The result of checking the history. A result from `checkOperationsVerbose` adds detail for each key whose
   * history is not linearizable: the page shows its longest linearizable prefix, and the states along that
   * prefix.
   */
  readonly result: CheckResult | VerboseResult;
}

/** What the page's script reads. */
export interface PageData {
  readonly isTimed: boolean;
  readonly keys: readonly KeyData[];
  readonly annotations: readonly (Pick<Annotation, 'row' | 'label'> & Record<'from' | 'to', number | null>)[];
}

/** Display order of the keys: those that need attention come first. */
const verdicts: readonly Verdict[] = ['illegal', 'undecided', 'linearizable'];

/** Returns the HTML page. @throws HistoryError if the history is invalid for the model. */
export function visualizeHistory<State extends ModelState, Input, Output>(
  visualization: Visualization<State, Input, Output>,
): string {
  const { title = 'History', history, result, time, annotations = [] } = visualization;
  const wording = visualization.wording ?? (time && inSeconds(history, time));
  const toAxis = (position: number) =>
    time === undefined || !Number.isFinite(position) ? position : time(position);
  const keys = keysOf(visualization, toAxis, wording);
  const data: PageData = {
    isTimed: time !== undefined,
    keys,
    annotations: annotations.map((each) => ({
      ...each,
      from: finiteOrNull(toAxis(each.from)),
      to: finiteOrNull(toAxis(each.to)),
    })),
  };
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeText(title)}: ${result.verdict}</title>
<style>${pageStyle}</style>
<header>
<h1>${escapeText(title)} <span class="verdict ${result.verdict}">${result.verdict}</span></h1>
<p id="summary"></p>
<nav aria-label="View">
<input id="filter" type="search" placeholder="Find a key" aria-label="Find a key" hidden>
<button id="closer" aria-label="Zoom in">+</button>
<button id="farther" aria-label="Zoom out">−</button>
<button id="whole">Whole history</button>
<ul id="legend" aria-label="Colours"></ul>
</nav>
</header>
<main>
<canvas id="axis" role="img" aria-label="${time === undefined ? 'Positions' : 'Time'}"></canvas>
<div id="keys"></div>
</main>
<footer id="details"><p class="soft">Select an operation, or step through the linearization with ← and →, to see the state before and after. Drag to move, Ctrl and wheel to zoom.</p></footer>
<script type="application/json" id="data">${embed(data)}</script>
<script>${pageScript}</script>
</html>
`;
}

function keysOf<State extends ModelState, Input, Output>(
  { model: typedModel, history, result }: Visualization<State, Input, Output>,
  toAxis: (position: number) => number,
  wording?: Wording,
) {
  const model = anyModel(typedModel);
  const operationsOf = new Map(splitByKey(model, history));
  return result.partitions
    .toSorted((a, b) => verdicts.indexOf(a.verdict) - verdicts.indexOf(b.verdict))
    .map((each) => keyData(model, [each.key, operationsOf.get(each.key) ?? []], each, toAxis, wording));
}

/** Returns a `Wording` that prints times in seconds, so that explanations match the time axis. */
function inSeconds(history: readonly Operation[], time: (position: number) => number): Wording {
  const byId = new Map(history.map((operation) => [operation.id, operation]));
  const when = (position = Infinity) => `${(time(position) / 1_000).toFixed(3)} s`;
  return { began: (id) => when(byId.get(id)?.call), ended: (id) => when(byId.get(id)?.return) };
}

/** Serializes JSON so that it cannot close the script element that contains it. */
function embed(data: object): string {
  return JSON.stringify(data).replaceAll('<', '\\u003c');
}

function escapeText(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
}

/** A history with its verdict as one HTML file, to be opened in any browser and passed on. */
import { anyModel, type Model, type ModelState } from '../model.ts';
import type { Operation } from '../operation.ts';
import { splitByKey } from '../partitions.ts';
import type { CheckResult, Verdict, VerbosePartition, VerboseResult, Wording } from '../result.ts';
import { keyData } from './key-data.ts';
import { pageScript } from './page/script.ts';
import { pageStyle } from './page/style.ts';

/** An event beside the operations, for example a fault or the time of a leader. */
export interface Annotation {
  /** Annotations of one row are drawn in one lane, above the processes. */
  readonly row: string;
  readonly label: string;
  /** Positions, as those of the operations. */
  readonly from: number;
  readonly to: number;
}

export interface DrawingOptions {
  readonly title?: string;
  /** The milliseconds at a position, for an axis of time. Without it the axis has the positions themselves. */
  readonly time?: (position: number) => number;
  readonly wording?: Wording;
  readonly annotations?: readonly Annotation[];
}

export interface Drawing<State extends ModelState, Input, Output> extends DrawingOptions {
  /** The model, which describes the operations and states. */
  readonly model: Model<State, Input, Output>;
  readonly history: readonly Operation<Input, Output>[];
  /**
   * A verbose result also shows, for an illegal key, how far an order reaches, and the states up to there.
   */
  readonly result: CheckResult | VerboseResult;
}

/** A drawing without a model has all keys in one view, and no states. */
export interface DescribedDrawing<Input, Output> extends DrawingOptions {
  readonly model?: undefined;
  readonly history: readonly Operation<Input, Output>[];
  readonly result: CheckResult | VerboseResult;
  /** The text of an operation: `write "a"`. */
  readonly describe: (operation: Operation<Input, Output>) => string;
}

/** The keys that a reader looks for come first. */
const verdicts: readonly Verdict[] = ['illegal', 'undecided', 'linearizable'];

/** @throws HistoryError if the operations are no history of the model's. */
export function drawHistory<State extends ModelState, Input, Output>(
  drawing: Drawing<State, Input, Output> | DescribedDrawing<Input, Output>,
): string {
  const { title = 'History', history, result, time, annotations = [] } = drawing;
  const wording = drawing.wording ?? (time && inSeconds(history, time));
  const placeOf = (position: number) =>
    time === undefined || !Number.isFinite(position) ? position : time(position);
  const keys =
    drawing.model === undefined
      ? [describedKey(drawing, placeOf, wording)]
      : keysOf(drawing, placeOf, wording);
  const data = {
    isTimed: time !== undefined,
    keys,
    annotations: annotations.map((each) => ({ ...each, from: placeOf(each.from), to: placeOf(each.to) })),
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
<footer id="details"><p class="soft">Choose an operation, or go through the order with ← and →, to see the state before and after. Drag to move, Ctrl and wheel to zoom.</p></footer>
<script type="application/json" id="data">${embed(data)}</script>
<script>${pageScript}</script>
</html>
`;
}

function keysOf<State extends ModelState, Input, Output>(
  { model: typedModel, history, result }: Drawing<State, Input, Output>,
  placeOf: (position: number) => number,
  wording?: Wording,
) {
  const model = anyModel(typedModel);
  const operationsOf = new Map(splitByKey(model, history));
  return result.partitions
    .toSorted((a, b) => verdicts.indexOf(a.verdict) - verdicts.indexOf(b.verdict))
    .map((each) => keyData(model, [each.key, operationsOf.get(each.key) ?? []], each, placeOf, wording));
}

/** A history without its model: one view of all keys, in the caller's words, that tells no states. */
function describedKey<Input, Output>(
  { history, result: { verdict, partitions }, describe }: DescribedDrawing<Input, Output>,
  placeOf: (position: number) => number,
  wording?: Wording,
) {
  const [only, ...others] = partitions;
  const violation = partitions.find((each) => each.violation !== undefined)?.violation;
  // Orders of several keys are not one order.
  const whole: VerbosePartition =
    only !== undefined && others.length === 0
      ? only
      : { key: '', verdict, engine: 'search', ...(violation && { violation }) };
  const model: Model = {
    name: 'described',
    init: () => null,
    step: (state) => state,
    describeOperation: String,
  };
  const described = history.map((each) => ({ ...each, input: describe(each), output: undefined }));
  const [[, operations] = ['', []]] = splitByKey(model, described);
  return { ...keyData(model, [whole.key, operations], whole, placeOf, wording), states: undefined };
}

/** Explanations that speak of the times on the axis. */
function inSeconds(history: readonly Operation[], time: (position: number) => number): Wording {
  const byId = new Map(history.map((operation) => [operation.id, operation]));
  const when = (position = Infinity) => `${(time(position) / 1_000).toFixed(3)} s`;
  return { began: (id) => when(byId.get(id)?.call), ended: (id) => when(byId.get(id)?.return) };
}

/** JSON that cannot end the element it stands in. */
function embed(data: object): string {
  return JSON.stringify(data).replaceAll('<', '\\u003c');
}

function escapeText(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
}

/** Replays a recorded history through a `Monitor`. */
import type { Model, ModelState } from '../model.ts';
import type { Operation } from '../operation.ts';
import { Monitor, type MonitorVerdict } from './monitor.ts';

/**
 * Yields the monitor's verdict after each event of the history. At equal times, calls are replayed before
 * returns, so that the operations count as concurrent. An operation with an unknown outcome is completed
 * right after its call, since no later event adds information about it.
 * @throws TypeError if the model is not a register.
 */
export function* watchHistory<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
): Generator<MonitorVerdict> {
  const monitor = new Monitor(model);
  const events = history
    .flatMap((operation) => [
      { at: operation.call, rank: 0, operation },
      { at: operation.outcome === 'info' ? operation.call : operation.return, rank: 1, operation },
    ])
    .sort((a, b) => (a.at === b.at ? a.rank - b.rank : a.at - b.at));
  for (const { rank, operation } of events) {
    const { id, input, outcome, output } = operation;
    yield rank === 0 ? monitor.invoke(id, input) : monitor.complete(id, outcome, output);
  }
}

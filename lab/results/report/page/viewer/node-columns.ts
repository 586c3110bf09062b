/** Computes the fields of every node at the reader's place. */
import { fieldsAfter, writesUntil } from '../../../../formats/recording/fields.ts';
import type { Fields, Recording } from '../../../../formats/recording/recording.ts';
import type { NodeLifecycle } from '../../../../explain/diagram/moment.ts';
import type { NodeFields } from '../../../../explain/story/story.ts';
import type { Session } from './session.ts';

export interface NodeColumn extends NodeFields {
  /** The fields before the selected event, if that may have changed them. */
  readonly before?: Fields | undefined;
  /** The fields when the node last stopped. */
  readonly beforeStop?: Fields | undefined;
  /** The node's status and fields after the selected event, before it, and at that stop. */
  readonly reports?: readonly { readonly status: Fields | undefined; readonly fields: Fields }[];
}

const statesAfter: Readonly<Partial<Record<string, NodeLifecycle>>> = {
  start: 'up',
  resume: 'up',
  stop: 'down',
  pause: 'paused',
};

export function nodeColumns(session: Session): NodeColumn[] {
  const {
    data: { recording },
    row,
    rows,
    place,
  } = session;
  if (recording === undefined) {
    const previous = rows[place.row - 1]?.captions[0]?.nodes;
    return (row.captions[0]?.nodes ?? []).map((node) => ({
      ...node,
      // A field that the node has not reported again is unknown, and not removed.
      before:
        previous &&
        Object.fromEntries(
          Object.entries(node.fields).map(([name, value]) => {
            const { [name]: old = value } = previous.find(({ id }) => id === node.id)?.fields ?? {};
            return [name, old];
          }),
        ),
    }));
  }
  // The fields before the first recorded event say nothing about a caption that came long before it.
  if (row.upTo < 0) return [];
  const ids = new Set([...Object.keys(recording.earlier ?? {}), ...recording.events.map(({ node }) => node)]);
  return [...ids].toSorted().map((id) => recordedColumn(session, recording, id));
}

function recordedColumn(session: Session, recording: Recording, id: string): NodeColumn {
  const { event, upTo } = session.row;
  const kinds = recording.events.slice(0, upTo + 1).map(({ node, input }) => (node === id ? input.kind : ''));
  const reportBefore = (at: number) => ({
    status: recording.events.slice(0, at).findLast(({ node, status }) => node === id && status !== undefined)
      ?.status,
    fields: fieldsAfter(writesUntil(recording, id, { event: at - 1 })),
  });
  const writes = session.writesOf(id);
  const stop = kinds.lastIndexOf('stop');
  const beforeStop = stop < 0 ? undefined : reportBefore(stop);
  const isActive = event?.node === id && event.input.kind !== 'stop' && event.input.kind !== 'start';
  const before = isActive ? reportBefore(upTo) : undefined;
  return {
    id,
    state: kinds.map((kind) => statesAfter[kind]).findLast(Boolean) ?? (writes.length > 0 ? 'up' : 'down'),
    fields: fieldsAfter(writes),
    before: before?.fields,
    beforeStop: beforeStop?.fields,
    reports: [reportBefore(upTo + 1), before, beforeStop].filter((report) => report !== undefined),
  };
}

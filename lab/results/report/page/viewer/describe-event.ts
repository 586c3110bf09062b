/** Short descriptions of what a node received and sent. */
import type { Fields, Input, Output, RecordedEvent, Value } from '../../../../formats/recording/recording.ts';
import type { ViewerTexts } from './texts.ts';
import { formatValue, isList } from '../../../../formats/recording/values.ts';

const nameLengthMax = 24;

export function titleOf({ node, input, repeats }: RecordedEvent, texts: ViewerTexts): string {
  if ('peer' in input || input.kind === 'client') return `${node} ← ${subjectOf(input, texts)}`;
  return `${node} ${texts.inputs[input.kind]}${repeats === undefined ? '' : ` ×${repeats}`}`;
}

/** Returns a text such as "n2: RequestVote" or "client 4: write". */
export function subjectOf(each: Input | Output, texts: ViewerTexts): string {
  if ('peer' in each) return `${each.peer}: ${typeOf(each.message, texts) ?? texts[each.kind]}`;
  if ('client' in each)
    return `${texts.client} ${each.client}: ${'status' in each ? each.status : each.operation}`;
  return 'operation' in each ? each.operation : '';
}

export function typeOf({ type, entries }: Fields, texts: ViewerTexts): string | undefined {
  if (type === 'AppendEntries' && isList(entries) && entries.length === 0) return texts.heartbeat;
  return typeof type === 'string' ? type.slice(0, nameLengthMax) : undefined;
}

export function formatContent(each: Input | Output, lengthMax: number): string {
  const content = contentOf(each);
  return content === undefined ? '' : formatValue(content, lengthMax);
}

function contentOf(each: Input | Output): Value | undefined {
  if ('message' in each) {
    const { id: _id, re: _re, type: _type, ...fields } = each.message;
    return fields;
  }
  if ('details' in each) return each.details;
  return 'body' in each ? each.body : 'data' in each ? each.data : undefined;
}

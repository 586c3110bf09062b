/** Updates a file of expected failures from a run, and keeps the user's reasons and comments. */
import { existsSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { isNode, isSeq, parseDocument, visit, YAMLSeq, type Document } from 'yaml';
import {
  describeId,
  isListed,
  type Comparison,
  type ExpectedFailure,
  stepsCaseName,
} from '../check/expected/expected-failures.ts';
import { replaceFile } from '../support/replace-file.ts';
import { parseEntries, readFileText } from './read-expected-failures.ts';

/** Starts the comment that quotes the evidence above a new entry. */
const seenLabel = ' Seen: ';
const seenCharactersMax = 200;

/**
 * Adds the failures that the file does not list, and removes the API checks and handwritten test cases that passed. Other
 * entries stay, because a random run that misses a bug does not show that the bug is fixed.
 * @returns the number of entries that were added and removed
 */
export async function updateExpectedFailures({
  file,
  expected,
  noLongerFailing,
}: Comparison): Promise<{ readonly added: number; readonly removed: number }> {
  // Read the file again, because the user may have edited it during the run.
  const exists = existsSync(file);
  const text = exists ? await readFileText(file) : '';
  const entries = await parseEntries(text, file);
  const fixedIds = noLongerFailing.filter(isHandwritten).map(describeId);
  const isFixed = entries.map((entry) => fixedIds.includes(describeId(entry)));
  // A harm's rule is only a diagnosis, which varies between runs.
  const unlisted = expected
    .filter((failure) => !isListed({ file, entries }, failure))
    .map(({ rule, ...failure }) => ({ ...failure, ...(rule && failure.harm === undefined && { rule }) }));
  const added = [...Map.groupBy(unlisted, describeId).values()].flatMap((same) => same.slice(0, 1));
  const counts = { added: added.length, removed: isFixed.filter(Boolean).length };
  if (exists && counts.added + counts.removed === 0) return counts;

  const document: Document = parseDocument(text.replaceAll(/\r\n?/g, '\n'));
  const list = isSeq(document.contents) ? document.contents : new YAMLSeq();
  // A removed entry may define a YAML anchor, so replace the aliases with their values first.
  if (counts.removed > 0) visit(document, { Alias: (_, alias) => document.createNode(alias.toJS(document)) });
  // The parser attaches a comment at the top of the file to the first entry. Keep it if that entry is removed.
  const [first] = list.items;
  if (isFixed[0] === true && isNode(first)) {
    const kept = (first.commentBefore ?? '')
      .split('\n')
      .filter((line) => line !== '' && !line.startsWith(seenLabel));
    document.commentBefore = [...(document.commentBefore ? [document.commentBefore] : []), ...kept].join(
      '\n',
    );
  }
  list.items = list.items.filter((_, at) => isFixed[at] !== true);
  for (const { api, case: name, property, harm, rule, signature, reason, seen } of added) {
    const entry = document.createNode({ api, case: name, property, harm, rule, signature, reason });
    entry.commentBefore = `${seenLabel}${seen.replaceAll(/[\s\p{Cc}]+/gu, ' ').slice(0, seenCharactersMax)}`;
    list.items.push(entry);
  }
  list.flow = false;
  document.contents = list;
  const updated = file.endsWith('.json')
    ? `${JSON.stringify(document, undefined, 2)}\n`
    : document.toString({ lineWidth: 0 });
  await replaceFile(
    exists ? await realpath(file) : file,
    text.includes('\r\n') ? updated.replaceAll('\n', '\r\n') : updated,
  );
  return counts;
}

function isHandwritten(entry: ExpectedFailure): boolean {
  return entry.api !== undefined || (entry.case !== undefined && entry.case !== stepsCaseName);
}

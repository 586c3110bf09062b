/**
 * Rejects retired words in file names, identifiers, comments, messages and docs, exported types of the lab
 * that share a name, and comments that begin with a pronoun (`make check`). Released names (`compat/*.txt`)
 * keep their spelling and are accepted.
 *
 * The glossary in docs/reference has the terms for users. These terms have one meaning too, which only a reader can check:
 *
 *     part     of an assignment                    not a substep of the tutorial
 *     store    the key-value service under test    not the results folder
 *     hint     help towards a fix                  not a test case's advice, or the field map of `--hint`
 *     journal  a write-ahead file                  to users, `journal.jsonl` is the grading record
 *     process  of the operating system             not a client
 *     round    of faults, or of Raft's messages
 *     turn     a share of time in a rotation       a node's input with its effects is a transition
 *     topic    an area of Raft, such as elections
 *     harm     an effect of a bug that shows outside the nodes
 *     guest    a node that uses the simulation protocol; only in code
 *
 *     node tools/vocabulary.mjs [FILE or FOLDER ...]
 */
import { execFileSync } from 'node:child_process';
import { existsSync, lstatSync, readFileSync } from 'node:fs';

/** Words that must not be used anywhere, each with its replacements. */
const retired = [
  ['(un)?answer(s|ed|ing)?', 'response, respond, result'],
  ['questions?|askable', 'test case'],
  ['scenes?', 'harness, scenario, test case'],
  ['small tests?', 'reproducer'],
  ['mistakes?|breach(es|ed)?|deeds?', 'violation, bug, error'],
  ['laws?|(un)?lawful', 'invariant'],
  ['mend(s|ed|ing)?', 'fix'],
  ['(over|un)?heard|(over)?hear(s|ing)?|wiretaps?', 'capture, receive'],
  ['ears?', 'interceptor'],
  ['drawn|draw (plan|steps?|seeds?|sim|conditions)', 'generated, random, rendered'],
  ['strikes?|striking|struck', 'inject, target, drop'],
  ['dealt', 'generated'],
  ['fates?', 'delivery'],
  ['votings', 'voter configurations'],
  ['conduct(s|ed|ors?)?', 'run, driver, behaviour'],
  ['speaks|spoken', 'adapter, protocol'],
  ['standstills?|(stood|stands?|standing) still', 'stall'],
  ['lessons?', 'node profile, chapter'],
  ['(right|wrong) (nodes?|leaders?|peers?|rafts?)|rightly', 'correct, faulty, mutant'],
  ['patience', 'timeout'],
  ['utterances?', 'message'],
  ['played', 'fake, replayed, run'],
  ['disturb(s|ed|ing|ances?)?|undisturbed', 'inject a fault'],
  ['in force', 'active, in effect'],
  ['whoever|anew', 'a named subject; again'],
  ['landmarks?', 'caption'],
  ['keepers?', 'controller'],
  ['(?<!-)hint files?', 'field map'],
  ['grading journals?', 'grading record'],
  ["(?<!['`])parts? \\d\\.\\d[a-z]", 'substep'],
];

/** Words that are allowed in sentences, but not in names. */
const retiredInNames = [
  ['ask(s|ed|ing)?', 'request, run, query'],
  ['tell(s|ing)?|told|says?|said', 'describe, report, message'],
  ['life|lives', 'incarnation'],
  ['deal', 'generate'],
  ['in words', 'describe, format'],
];

/** Words of the code that users must not read. */
const internal = [['(?<=[a-z] )guests?(?=[ ,:]|\\.(?!\\w)|$)', 'starter, node']];

/** The files that are not checked: captured output, files and paths of released versions, and this file. */
const exempt =
  /^(compat\/(testdata\/|.*\.txt)|bench\/(results|checker\/recorded)\/|lab\/teach\/grade\/rubrics\/default\.yaml|docs\/\.vitepress\/former-pages\.yaml|tools\/vocabulary|LICENSE)|package-lock\.json$|\.(jsonl|log|edn|sum|lock)$/;

const compile = (rules) => rules.map(([words, use]) => [new RegExp(`\\b(${words})\\b`, 'g'), use]);
const everywhere = compile(retired);
const inNames = [...everywhere, ...compile(retiredInNames)];

const forUsers = compile(internal);

const token = /[A-Za-z][A-Za-z0-9]*(?:[-_][A-Za-z0-9]+)*/g;
const released = new Set(
  ['offered.txt', 'other-names.txt'].flatMap((file) =>
    readFileSync(new URL(`../compat/${file}`, import.meta.url), 'utf8')
      .replaceAll(/^#.*/gm, '')
      .match(token),
  ),
);

/** Splits a name into words: `readLogFile` becomes "read log file". */
function wordsOf(name) {
  return name.replaceAll(/(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|[-_]/g, ' ').toLowerCase();
}

function matches(text, rules) {
  return rules.flatMap(([pattern, use]) => [...text.matchAll(pattern)].map(([word]) => ({ word, use })));
}

/** Returns the retired words that occur in a line. */
function check(line) {
  const found = [];
  const sentence = line
    .replaceAll(
      /https?:\/\/\S+|raft-lab small test|ErrWrongLeader|RaftKeeper|ZooKeeper|(?<=['"`])contradicting answer/g,
      '',
    )
    .replaceAll(token, (name, at, text) => {
      const words = wordsOf(name);
      if (words.includes(' ')) {
        if (!released.has(name)) found.push(...matches(words, inNames));
        return '_';
      }
      // A released name such as the field `answers` is accepted as code, but not as a word in a sentence.
      const before = text.slice(0, at);
      const isCode =
        /(\w\.|\?\.|--)$/.test(before) ||
        (!/[a-z] $/i.test(before.replace(/\breadonly $/, '')) &&
          !/^ [a-z]/i.test(text.slice(at + name.length)));
      return released.has(name) && isCode ? '_' : words;
    });
  return [...found, ...matches(sentence, everywhere)];
}

const isLabSource = (file) => /^lab\/.*\.ts$/.test(file) && !/\.test\.ts$|\/test(data|ing)\//.test(file);

/** Returns what users may read of a line: all of it in the manual, and its strings in the lab's source. */
function textsForUsers(file, line) {
  if (/^(README|docs\/(?!adr\/).*)\.md$/.test(file)) return [line];
  if (!isLabSource(file) || /^\s*(\/\/|\/?\*)/.test(line)) return [];
  return [...line.matchAll(/(['"`])(.*?)\1/g)].map(([, , text]) => text);
}

const listing = [
  'ls-files',
  '--cached',
  '--others',
  '--exclude-standard',
  '-z',
  '--',
  ...process.argv.slice(2),
];
const files = execFileSync('git', listing, { encoding: 'utf8' })
  .split('\0')
  .filter((file) => existsSync(file) && lstatSync(file).isFile() && !exempt.test(file));
/** The bytes of a picture can spell a word by chance. */
function linesOf(file) {
  const text = readFileSync(file, 'utf8');
  return text.includes('\0') ? [] : text.split('\n');
}

function sharedTypeNames() {
  const types = files.filter(isLabSource).flatMap((file) =>
    linesOf(file).flatMap((line, at) => {
      const name = /^export (?:interface|type|(?:abstract )?class) (\w+)/.exec(line)?.[1];
      return name === undefined ? [] : { name, place: `${file}:${at + 1}` };
    }),
  );
  return [...Map.groupBy(types, ({ name }) => name)].flatMap(([name, [first, ...others]]) =>
    others.map(({ place }) => `${place}: ${first.place} exports a type ${name} too. Rename one of them.`),
  );
}

/** Accepts "This list" and "These lists", but not "This lists" or "These list", which have no noun. */
const pronoun =
  /^(?:Its?|They|Their|Those|That|Such|This \w*[^\Wsu]s|These(?! \w+s\b)|(?:All|Each) of them|(?:Without|With|After) (?:it|them|this|these)(?=,))\b/;

/** Returns the text of a comment's first line, or undefined if no comment begins on this line. */
function commentOpening(line, previous = '') {
  if (/^\s*\/\*\*?$/.test(previous)) return /^\s*\* (.*)/.exec(line)?.[1];
  const [, code, mark, text] = /^(|.*?\s)(\/\*\*?|\/\/|#) (.*)/.exec(line) ?? [];
  const isContinued = code?.trim() === '' && mark !== '/**' && previous.trimStart().startsWith(mark);
  return isContinued ? undefined : text;
}

function unnamedSubjects() {
  return files
    .filter((file) => /\.(ts|mjs|cjs|go|c|h|py|sh|java|rs)$/.test(file))
    .flatMap((file) =>
      linesOf(file).flatMap((line, at, lines) => {
        const [word] = pronoun.exec(commentOpening(line, lines[at - 1]) ?? '') ?? [];
        return word === undefined
          ? []
          : `${file}:${at + 1}: a comment begins with "${word}". Name its subject.`;
      }),
    );
}

const retiredWords = files.flatMap((file) =>
  [file, ...linesOf(file)].flatMap((line, number) =>
    [...check(line), ...textsForUsers(file, line).flatMap((text) => matches(text, forUsers))].map(
      ({ word, use }) => `${file}:${number || 'name'}: "${word}" is retired. Use: ${use}.`,
    ),
  ),
);
const problems = [...retiredWords, ...sharedTypeNames(), ...unnamedSubjects()];
for (const problem of problems) console.log(problem);
process.exitCode = problems.length === 0 ? 0 : 1;

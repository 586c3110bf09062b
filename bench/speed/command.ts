/**
 * `make bench-command`: times a shell command at an earlier commit and at HEAD. Exits with code 1 if the command
 * fails. The arguments are the earlier commit, the number of rounds, and the command.
 */
import { Comparison, printMedians } from '../support/commits.ts';
import { countOf } from '../support/session.ts';

const [base = '', rounds = '', command = ''] = process.argv.slice(2);
if (command === '') {
  process.stderr.write("Name the command to time, as in: make bench-command COMMAND='make sim'\n");
  process.exit(64);
}
const length = countOf('ROUNDS', rounds);
const comparison = new Comparison(base);
const pairs = Array.from({ length }, () => comparison.time('command', command));
printMedians(command, pairs);
if (pairs.some((pair) => pair.base.exitCode !== 0 || pair.head.exitCode !== 0)) process.exitCode = 1;

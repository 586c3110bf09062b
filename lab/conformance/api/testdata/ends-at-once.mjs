// A faulty node that exits immediately with an error.
console.error('quorum.conf: no such file');
process.exit(3);

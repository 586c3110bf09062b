/** A fake worker process that responds, crashes or hangs, depending on the request. */
process.on('disconnect', () => process.exit(0));
process.on('message', (request) => {
  if (request === 'stop') process.send({ kind: 'stopped' });
  else if (request.task?.kind === 'prepare') process.exit(7);
  else if (request.task?.kind === 'contract') process.send({ kind: 'failed', message: `pid ${process.pid}` });
});

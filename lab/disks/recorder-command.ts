interface RecorderJobs {
  /** The data directory, and the two ends of the channel as paths or as numbers of descriptors. */
  readonly disk?: readonly [directory: string, events: string, control: string] | undefined;
  /** The socket of the node's stepper. */
  readonly socketPath?: string | undefined;
}

/** Returns the words that run a command under the recorder. There are none if it has no job. */
export function recorderCommand(program: string, { disk, socketPath }: RecorderJobs): string[] {
  const options = [
    ...(disk ? ['--disk', ...disk] : []),
    ...(socketPath === undefined ? [] : ['--step', socketPath]),
  ];
  return options.length === 0 ? [] : [program, ...options, '--'];
}

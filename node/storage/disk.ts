/**
 * The file system operations that the log and the snapshots need. "Durable" means surviving a power loss.
 * Callers run at most one operation per file at a time.
 */
export interface Disk {
  /** Creates a directory if it does not exist. Its parent must exist. */
  makeDirectory(path: string): Promise<void>;
  /** Returns the file names in a directory. */
  list(directory: string): Promise<readonly string[]>;
  read(path: string): Promise<Uint8Array>;
  /**
   * @param state `new` creates an empty file, replacing any existing one.
   * @param flushes whether each write waits until it is durable. Defaults to true.
   */
  open(path: string, state: 'existing' | 'new', flushes?: boolean): Promise<DiskFile>;
  /** Renames a file within one directory, replacing any file with the new name. */
  rename(from: string, to: string): Promise<void>;
  /** Removes a file if it exists. */
  remove(path: string): Promise<void>;
  /** Resolves once all file creations, renames and removals in the directory are durable (fsync). */
  flushDirectory(path: string): Promise<void>;
  sleep(ms: number): Promise<void>;
}

export interface DiskFile {
  /**
   * Writes at `position`, which may be beyond the end of the file, and resolves once the bytes are durable. A
   * failed write may be partially applied.
   */
  write(bytes: Uint8Array, position: number): Promise<void>;
  /** Truncates the file. The truncation is not durable until the next write or flush. */
  truncate(length: number): Promise<void>;
  /** Resolves once the file's whole content is durable (fsync). */
  flush(): Promise<void>;
  close(): Promise<void>;
}

/**
 * Creates a file atomically, even across a power loss, by writing it under the temporary name `unfinished`
 * and then renaming it. Returns the file, still open.
 */
export async function createAtomically(
  disk: Disk,
  directory: string,
  name: string,
  bytes: Uint8Array,
  unfinished = `${name}.new`,
): Promise<DiskFile> {
  const file = await disk.open(`${directory}/${unfinished}`, 'new');
  try {
    await file.write(bytes, 0);
    await disk.rename(`${directory}/${unfinished}`, `${directory}/${name}`);
    await disk.flushDirectory(directory);
    return file;
  } catch (error) {
    await file.close();
    throw error;
  }
}

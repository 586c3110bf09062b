package raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The term, the vote and the log. Changes are durable after the next {@link #sync}. */
final class Storage {
  private static final int BATCH_ENTRIES = 32;
  private static final int BATCH_SIZE = 128 * 1024;

  // Index 0 holds a placeholder with term 0.
  private final List<Entry> log = new ArrayList<>(List.of(new Entry(0, Command.NOOP)));
  private final Journal journal;
  private long term;
  private String vote;
  private boolean dirty;

  Storage(Path directory) throws IOException {
    journal = new Journal(directory, this::replay);
  }

  long term() {
    return term;
  }

  String vote() {
    return vote;
  }

  int lastIndex() {
    return log.size() - 1;
  }

  long lastTerm() {
    return log.getLast().term();
  }

  Entry entry(int index) {
    return log.get(index);
  }

  /** Copies as many entries as fit one message, starting at {@code first}. */
  List<Entry> batch(int first) {
    int end = first;
    int size = 0;
    while (end < log.size() && end - first < BATCH_ENTRIES && size < BATCH_SIZE) {
      size += log.get(end++).command().size();
    }
    return List.copyOf(log.subList(first, end));
  }

  void setTermAndVote(long newTerm, String newVote) {
    term = newTerm;
    vote = newVote;
    journal.append(new Codec.Writer().flag(false).number(term).text(vote).bytes());
    dirty = true;
  }

  /** Makes {@code entry} the last one, discarding everything from {@code index} on. */
  void put(int index, Entry entry) {
    place(index, entry);
    journal.append(new Codec.Writer().flag(true).number(index).entry(entry).bytes());
    dirty = true;
  }

  void sync() {
    if (dirty) journal.sync();
    dirty = false;
  }

  private void place(int index, Entry entry) {
    log.subList(index, log.size()).clear();
    log.add(entry);
  }

  private void replay(byte[] record) {
    var in = new Codec.Reader(record);
    boolean isEntry = in.flag();
    if (isEntry) {
      place(in.index(), in.entry());
    } else {
      term = in.number();
      vote = in.text();
    }
  }
}

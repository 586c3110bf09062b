package plumbing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** The node's stable storage: a file of JSON records, one per line. */
public final class Journal {
  public sealed interface JournalRecord {}

  public record TermRecord(long term, String votedFor) implements JournalRecord {}

  public record EntriesRecord(int index, List<Entry> entries) implements JournalRecord {}

  public record SnapshotRecord(Snapshot snapshot) implements JournalRecord {}

  private final List<JournalRecord> records = new ArrayList<>();
  private FileOutputStream file;

  public Journal() {
    if (Simulation.node != null) {
      records.addAll(Simulation.node.start.journal());
      flush();
      return;
    }
    // Drop a write that a crash interrupted: its last line has no newline, or parts of it read as
    // zeros. It was never flushed, so nothing depends on it.
    String[] lines = read().split("\0", 2)[0].split("\n", -1);
    for (int at = 0; at < lines.length - 1; at++) {
      records.add(Records.decode(JsonParser.parseObject(lines[at]), JournalRecord.class));
    }
    // If the last process was killed before its flush, its records can be read but are not on disk.
    rewrite(records);
  }

  /** The records of earlier processes, oldest first. */
  public List<JournalRecord> records() {
    return records;
  }

  /** Passes a record to the operating system. It now survives a crash, but not a power cut. */
  public void append(JournalRecord record) {
    if (Simulation.node != null) {
      Simulation.node.emit("append", "record", record);
      return;
    }
    try {
      file.write(Json.line(record));
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  /** Returns when all records are on disk. */
  public void flush() {
    if (Simulation.node != null) {
      Simulation.node.emit("flush");
      return;
    }
    try {
      file.getFD().sync();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  /**
   * Replaces all records, and flushes. A power cut leaves either the old records or the new ones.
   */
  public void rewrite(List<? extends JournalRecord> replacement) {
    if (Simulation.node != null) {
      Simulation.node.emit("rewrite", "records", replacement);
      return;
    }
    Path temporary = Settings.DATA.resolve("journal.new");
    var content = new ByteArrayOutputStream();
    for (var record : replacement) content.writeBytes(Json.line(record));
    try (var folder = FileChannel.open(Settings.DATA)) {
      if (file != null) file.close();
      file = new FileOutputStream(temporary.toFile());
      content.writeTo(file);
      flush();
      Files.move(temporary, path(), StandardCopyOption.ATOMIC_MOVE);
      folder.force(true); // flush the directory too, or the rename may be lost
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private static Path path() {
    return Settings.DATA.resolve("journal");
  }

  private static String read() {
    try {
      return Files.notExists(path()) ? "" : new String(Files.readAllBytes(path()), UTF_8);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}

package raft;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.zip.CRC32;

/** An append-only file of records, each with a length and a checksum. */
final class Journal {
  private static final int HEADER = 8;
  private final FileChannel file;

  /** Replays every intact record, and cuts off a tail that a crash has torn. */
  Journal(Path directory, Consumer<byte[]> replay) throws IOException {
    Path path = directory.resolve("journal");
    file = FileChannel.open(path, CREATE, WRITE);
    ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(path));
    int end = 0;
    while (in.remaining() >= HEADER) {
      int length = in.getInt();
      int checksum = in.getInt();
      if (length <= 0 || length > in.remaining()) break;
      byte[] record = new byte[length];
      in.get(record);
      if (checksum(record) != checksum) break;
      replay.accept(record);
      end = in.position();
    }
    file.truncate(end).position(end);
    // A killed process may have left records that are readable but not yet on disk.
    file.force(true);
    try (var parent = FileChannel.open(directory)) {
      parent.force(true);
    }
  }

  void append(byte[] record) {
    ByteBuffer out = ByteBuffer.allocate(HEADER + record.length);
    out.putInt(record.length).putInt(checksum(record)).put(record).flip();
    try {
      while (out.hasRemaining()) file.write(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void sync() {
    try {
      file.force(true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int checksum(byte[] record) {
    var crc = new CRC32();
    crc.update(record);
    return (int) crc.getValue();
  }
}

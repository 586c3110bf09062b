import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/** A file of batches of records. Each batch has its length and checksum, so a crash keeps all of it or nothing. */
final class Journal {
  private static final int HEADER_BYTES = 2 * Integer.BYTES;

  private final Path file;
  private FileOutputStream output;

  Journal(Path file) {
    this.file = file.toAbsolutePath();
  }

  /** Returns the records before the first incomplete batch. */
  List<Object> read() throws IOException, ClassNotFoundException {
    List<Object> records = new ArrayList<>();
    if (!Files.exists(file)) return records;
    ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
    while (content.remaining() > HEADER_BYTES) {
      int length = content.getInt();
      int checksum = content.getInt();
      if (length <= 0 || length > content.remaining()) break;
      byte[] batch = new byte[length];
      content.get(batch);
      if (checksumOf(batch) != checksum) break;
      records.addAll((List<?>) new ObjectInputStream(new ByteArrayInputStream(batch)).readObject());
    }
    return records;
  }

  /** Replaces the file atomically. This must precede the first append, because the old file may have a torn end. */
  void replace(List<Object> records) throws IOException {
    if (output != null) output.close();
    Path next = file.resolveSibling(file.getFileName() + ".next");
    output = new FileOutputStream(next.toFile());
    append(records);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    try (FileChannel folder = FileChannel.open(file.getParent())) {
      folder.force(true);
    }
  }

  /** Returns once the records are on disk. */
  void append(List<Object> records) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream objects = new ObjectOutputStream(bytes)) {
      objects.writeObject(records);
    }
    byte[] batch = bytes.toByteArray();
    ByteBuffer framed = ByteBuffer.allocate(HEADER_BYTES + batch.length);
    output.write(framed.putInt(batch.length).putInt(checksumOf(batch)).put(batch).array());
    output.getFD().sync();
  }

  private static int checksumOf(byte[] bytes) {
    CRC32 crc = new CRC32();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}

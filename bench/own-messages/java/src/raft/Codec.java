package raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import raft.Message.Append;
import raft.Message.AppendReply;
import raft.Message.Vote;
import raft.Message.VoteReply;

/** The binary format of messages and entries. */
final class Codec {
  private Codec() {}

  static final class Writer {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    Writer number(long value) {
      out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
      return this;
    }

    Writer flag(boolean value) {
      out.write(value ? 1 : 0);
      return this;
    }

    Writer text(String value) {
      if (value == null) return number(-1);
      byte[] bytes = value.getBytes(UTF_8);
      number(bytes.length);
      out.writeBytes(bytes);
      return this;
    }

    Writer entry(Entry entry) {
      Command c = entry.command();
      return number(entry.term()).text(c.kind().name()).text(c.key()).text(c.from()).text(c.to());
    }

    byte[] bytes() {
      return out.toByteArray();
    }
  }

  record Reader(ByteBuffer in) {
    Reader(byte[] bytes) {
      this(ByteBuffer.wrap(bytes));
    }

    long number() {
      return in.getLong();
    }

    int index() {
      return Math.toIntExact(number());
    }

    boolean flag() {
      return in.get() != 0;
    }

    String text() {
      int length = index();
      if (length < 0) return null;
      String value = new String(in.array(), in.position(), length, UTF_8);
      in.position(in.position() + length);
      return value;
    }

    Entry entry() {
      return new Entry(number(), new Command(Command.Kind.valueOf(text()), text(), text(), text()));
    }
  }

  static byte[] encode(Message message) {
    Writer out = new Writer().text(message.from()).number(message.term());
    switch (message) {
      case Vote m -> out.number(0).flag(m.pre()).number(m.lastIndex()).number(m.lastTerm());
      case VoteReply m -> out.number(1).flag(m.pre()).flag(m.granted());
      case AppendReply m -> out.number(2).number(m.round()).flag(m.success()).number(m.index());
      case Append m -> {
        out.number(3).number(m.round()).number(m.prevIndex()).number(m.prevTerm());
        out.number(m.commit()).number(m.entries().size());
        for (Entry entry : m.entries()) out.entry(entry);
      }
    }
    return out.bytes();
  }

  static Message decode(byte[] bytes) {
    var in = new Reader(bytes);
    String from = in.text();
    long term = in.number();
    return switch (in.index()) {
      case 0 -> new Vote(from, term, in.flag(), in.index(), in.number());
      case 1 -> new VoteReply(from, term, in.flag(), in.flag());
      case 2 -> new AppendReply(from, term, in.number(), in.flag(), in.index());
      case 3 -> {
        var entries = new ArrayList<Entry>();
        var m = new Append(from, term, in.number(), in.index(), in.number(), in.index(), entries);
        for (int left = in.index(); left > 0; left--) entries.add(in.entry());
        yield m;
      }
      default -> throw new IllegalArgumentException("Unknown kind of message");
    };
  }
}

package plumbing;

import plumbing.Messages.AppendEntries;
import plumbing.Messages.AppendResponse;
import plumbing.Messages.InstallSnapshot;
import plumbing.Messages.RequestVote;
import plumbing.Messages.SnapshotResponse;
import plumbing.Messages.VoteResponse;

/** The methods of Raft.java that the plumbing calls. */
public interface Handlers {
  Status status();

  void tick();

  VoteResponse onRequestVote(RequestVote request);

  void onWrite(Command command, Client client);

  AppendResponse onAppendEntries(AppendEntries request);

  void onRead(String key, Client client);

  void takeSnapshot();

  SnapshotResponse onInstallSnapshot(InstallSnapshot request);

  Configuration membership();

  void onChange(Members members, int expectedIndex, Client client);
}

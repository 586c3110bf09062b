"""The log: the entries after the last snapshot (Raft §7), each with the term in which it was
created (§5.3).
"""

from typing import Any, NamedTuple

Data = dict[str, Any]


class Entry(NamedTuple):
    index: int  # type: ignore[assignment]  # hides tuple.index, which nothing calls
    term: int
    data: Data  # {"do": "noop" | "config" | "put" | "cas", ...}: see registers.py and membership.py


class Log:
    """The entries from index base_index + 1 to last_index. base_index and base_term identify the
    last entry that the snapshot covers.
    """

    def __init__(self, base_index: int = 0, base_term: int = 0):
        self.base_index = base_index
        self.base_term = base_term
        self.entries: list[Entry] = []

    @property
    def last_index(self) -> int:
        return self.base_index + len(self.entries)

    @property
    def last_term(self) -> int:
        return self.entries[-1].term if self.entries else self.base_term

    def term_at(self, index: int) -> int | None:
        """Returns the term of the entry at `index`, or None if `index` is below base_index or above
        last_index.
        """
        if index == self.base_index:
            return self.base_term
        if self.base_index < index <= self.last_index:
            return self.entries[index - self.base_index - 1].term
        return None

    def entry(self, index: int) -> Entry:
        return self.entries[index - self.base_index - 1]

    def slice(self, first: int, count: int) -> list[Entry]:
        """Returns at most `count` entries, starting at index `first`."""
        start = first - self.base_index - 1
        return self.entries[start : start + count]

    def append(self, entry: Entry) -> None:
        assert entry.index == self.last_index + 1, "a log has no gaps"
        assert entry.term >= self.last_term, "terms in a log never decrease"
        self.entries.append(entry)

    def truncate_from(self, index: int) -> None:
        assert index > self.base_index, "entries in a snapshot are committed, and never truncated"
        del self.entries[index - self.base_index - 1 :]

    def compact(self, index: int, term: int) -> None:
        """Discards the entries that a snapshot covers. Later entries are kept only if the log
        contains the snapshot's last entry.
        """
        if self.term_at(index) == term:
            del self.entries[: index - self.base_index]
        else:
            self.entries = []
        self.base_index, self.base_term = index, term

class Log:
    """The entries after a snapshot. An entry is `[term, request]`, and the first index is 1."""

    def __init__(self, base=0, base_term=0, snapshot=None, entries=()):
        # The index and the term of the last entry in the snapshot.
        self.base, self.base_term = base, base_term
        self.snapshot = snapshot
        self.entries = list(entries)

    @property
    def last(self):
        return self.base + len(self.entries)

    @property
    def last_term(self):
        return self.term_at(self.last)

    def entry_at(self, index):
        if not self.base < index <= self.last:
            raise IndexError(f"the log has no entry {index}")
        return self.entries[index - self.base - 1]

    def term_at(self, index):
        return self.base_term if index == self.base else self.entry_at(index)[0]

    def contains(self, index, term):
        """Whether the log has an entry of the current leader. Entries in the snapshot are committed, so they always match."""
        return index < self.base or index <= self.last and self.term_at(index) == term

    def after(self, index):
        return self.entries[index - self.base :]

    def truncate_after(self, index):
        del self.entries[index - self.base :]

    def outline(self):
        """The `log` field of a state line."""
        ends = {entry[0]: index for index, entry in enumerate(self.entries, self.base + 1)}
        return ",".join(f"{index}:{term}" for term, index in ends.items())

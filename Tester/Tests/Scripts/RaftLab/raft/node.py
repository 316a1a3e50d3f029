from .machine import is_read
from .requests import Requests


class Node(Requests):
    """The complete node, which answers reads without log entries (section 8).

    A read waits until the leader has committed an entry of its term, and until a majority has answered a message that
    the leader sent after the read arrived. The leader's state then includes every write that completed before the read.
    """

    def __init__(self, runtime):
        super().__init__(runtime)
        # Each read as (the serial number of the last message before it, request, caller), oldest first.
        self.reads = []
        self.log_state()

    def submit(self, request, caller):
        if is_read(request):
            self.submit_read(request, caller)
        else:
            super().submit(request, caller)

    def submit_read(self, request, caller):
        self.reads.append((self.serial, request, caller))
        if self.log.last_term != self.term:
            self.append(None)
        self.send_news()
        self.answer_reads()

    def has_news_for(self, follower):
        return super().has_news_for(follower) or bool(self.reads) and follower.sent <= self.reads[-1][0]

    def on_appended(self, src, body):
        super().on_appended(src, body)
        self.answer_reads()

    def answer_reads(self):
        while self.reads and self.knows_commit() and self.has_led_after(self.reads[0][0]):
            _, request, caller = self.reads.pop(0)
            self.answer(caller, self.machine.execute(request))

    def knows_commit(self):
        return self.log.term_at(self.commit) == self.term

    def has_led_after(self, serial):
        return 1 + sum(follower.answered > serial for follower in self.followers.values()) >= self.majority

    def step_down(self):
        super().step_down()
        self.reads = []

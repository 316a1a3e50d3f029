from .machine import NO_LEADER, UNKNOWN_OUTCOME
from .snapshots import Snapshots


class Requests(Snapshots):
    """Takes a client's request to the leader's log, and the result back to the client.

    A `caller` says where a result goes: `[the node that the client asked, the client, the request's msg_id]`.
    """

    def __init__(self, runtime):
        super().__init__(runtime)
        # By log index.
        self.callers = {}
        # By client: the msg_id of the request that this node has yet to answer.
        self.unanswered = {}

    def on_request(self, src, body):
        msg_id = self.unanswered[src] = body.pop("msg_id")
        # The network can duplicate a forwarded request, so even a client that never retries needs a session.
        request, caller = {"client": src, "seq": msg_id, **body}, [self.me, src, msg_id]
        if self.role == "leader":
            self.submit(request, caller)
        elif self.leader:
            self.send(self.leader, "forward", request=request, caller=caller)
        else:
            self.answer(caller, NO_LEADER)

    on_read = on_write = on_cas = on_txn = on_request

    def on_forward(self, src, body):
        if self.role == "leader":
            self.submit(body["request"], body["caller"])
        else:
            # A duplicate of this message may have reached the log, so the error must not be definite.
            self.answer(body["caller"], UNKNOWN_OUTCOME)

    def submit(self, request, caller):
        self.callers[self.log.last + 1] = caller
        self.append(request)
        self.send_news()

    def apply(self, request):
        result = super().apply(request)
        if caller := self.callers.pop(self.commit, None):
            self.answer(caller, result)

    def answer(self, caller, result):
        node, client, msg_id = caller
        if node != self.me:
            self.send(node, "answer", caller=caller, result=result)
        elif self.unanswered.get(client) == msg_id:
            del self.unanswered[client]
            self.runtime.send(client, {**result, "in_reply_to": msg_id})

    def on_answer(self, src, body):
        self.answer(body["caller"], body["result"])

    def step_down(self):
        super().step_down()
        # The next leader may put other requests at these indexes.
        self.callers = {}

from web import Response, route, serve

messages: set[str] = set()


@route("PUT", "messages")
def receive(address: str) -> Response:
    messages.add(address)
    return 200, {}


@route("GET", "messages")
def show(address: str) -> Response:
    return 200, address in messages


serve()

from client import call, unique


def test_missing() -> None:
    assert call("GET", f"/orders/{unique()}")[0] == 404


def test_place() -> None:
    path = f"/orders/{unique()}"
    assert call("PUT", path, "lamp")[0] == 201
    assert call("GET", path) == (200, "lamp")

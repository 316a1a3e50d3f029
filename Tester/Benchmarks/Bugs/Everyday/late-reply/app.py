"""After a timeout, the API returns its connection to the pool. The next user gets the previous user's reply."""

from kit import always, call, eventually, new_id


def operation() -> None:
    user = new_id()
    profile = call("api", user)
    always(profile == f"profile-{user}", "users see their own profile", f"{user} got {profile}")


def check() -> None:
    eventually("the API answers", operation)

import os
from typing import Any

from kv import Redis
from postgres import Conflict, sql, transaction
from web import FIXED, Response, route, serve

CONFLICT = 409, {"error": "conflict"}
MISSING = 404, {"error": "not found"}
CREDIT = "UPDATE users SET balance = balance + %s WHERE id = %s RETURNING balance"
RESTOCK = "UPDATE products SET stock = stock + %s WHERE id = %s RETURNING price"
ADVANCE = "UPDATE orders SET state = %s WHERE id = %s AND state = %s RETURNING buyer, product, count, total"
redis = Redis()


def first(rows: list[Any], *fields: str) -> Response:
    return (200, dict(zip(fields, rows[0], strict=True))) if rows else MISSING


def insert(statement: str, *values: object) -> Response:
    try:
        return 201, {"id": sql(statement, *values)[0][0]}
    except Conflict:
        return CONFLICT


@route("GET", "health")
def health() -> Response:
    sql("SELECT 1")
    return 200, {}


@route("POST", "users")
def register(name: str) -> Response:
    return insert("INSERT INTO users (name) VALUES (%s) RETURNING id", name)


@route("GET", "users")
def show_user(user: str) -> Response:
    return first(sql("SELECT name, balance FROM users WHERE id = %s", user), "name", "balance")


@route("POST", "deposits")
def deposit(user: str, amount: int) -> Response:
    return first(sql(CREDIT, amount, user), "balance") if amount > 0 else (400, {"error": "not positive"})


@route("POST", "sessions")
def log_in(user: int) -> Response:
    if not sql("SELECT 1 FROM users WHERE id = %s", user):
        return MISSING
    token = os.urandom(16).hex()
    redis("SET", f"session:{token}", user, "EX", 86400)
    return 201, {"id": token}


@route("GET", "sessions")
def show_session(token: str) -> Response:
    user = redis("GET", f"session:{token}")
    return (200, int(user)) if user else MISSING


@route("DELETE", "sessions")
def log_out(token: str) -> Response:
    redis("DEL", f"session:{token}")
    return 200, {}


@route("POST", "products")
def add_product(product: dict[str, int]) -> Response:
    return insert("INSERT INTO products (price, stock) VALUES (%s, %s) RETURNING id", product["price"], product["stock"])


@route("GET", "products")
def show_product(product: str) -> Response:
    return first(sql("SELECT price, stock FROM products WHERE id = %s", product), "price", "stock")


@route("PUT", "prices")
def set_price(product: str, price: int) -> Response:
    return first(sql("UPDATE products SET price = %s WHERE id = %s RETURNING price", price, product), "price")


@route("PUT", "carts")
def add_to_cart(user: str, product: str) -> Response:
    if not sql("SELECT 1 FROM products WHERE id = %s", product):
        return MISSING
    redis("SADD", f"cart:{user}", product)
    return 200, {}


@route("DELETE", "carts")
def remove_from_cart(user: str, product: str) -> Response:
    redis("SREM", f"cart:{user}", product)
    return 200, {}


@route("GET", "carts")
def show_cart(user: str) -> Response:
    return 200, sorted(map(int, redis("SMEMBERS", f"cart:{user}")))


@route("POST", "orders")
def place_order(order: dict[str, int]) -> Response:
    user, product, count = order["user"], order["product"], order["count"]
    try:
        with transaction() as query:
            if not (prices := query(RESTOCK, -count, product)):
                return MISSING
            statement = "INSERT INTO orders VALUES (DEFAULT, %s, %s, %s, %s, 'open') RETURNING id"
            rows = query(statement, user, product, count, count * prices[0][0])
    except Conflict:
        return CONFLICT
    return 201, {"id": rows[0][0]}


@route("GET", "orders")
def show_order(order: str) -> Response:
    return first(sql("SELECT total, state FROM orders WHERE id = %s", order), "total", "state")


@route("DELETE", "orders")
def cancel_order(order: str) -> Response:
    with transaction() as query:
        if not (rows := query(ADVANCE, "canceled", order, "open")):
            return CONFLICT
        _, product, count, _ = rows[0]
        query(RESTOCK, count, product)
    return 200, {}


@route("POST", "payments")
def pay(order: int) -> Response:
    try:
        with transaction() as query:
            if not (rows := query(ADVANCE, "paid", order, "open")):
                return CONFLICT
            buyer, _, _, total = rows[0]
            query(CREDIT, -total, buyer)
    except Conflict:
        return 402, {"error": "insufficient balance"}
    return 201, {}


@route("GET", "notifications")
def notifications(user: str) -> Response:
    return 200, sorted(map(int, redis("SMEMBERS", f"notifications:{user}")))


@route("POST", "returns")
def return_order(order: int) -> Response:
    with transaction() as query:
        if not (rows := query(ADVANCE, "returned", order, "shipped")):
            return CONFLICT
        buyer, product, count, total = rows[0]
        query(RESTOCK, count, product)
        if FIXED:
            query(CREDIT, total, buyer)
    if not FIXED:
        try:
            sql(CREDIT, total, buyer)
        except Exception as error:
            print("could not refund", repr(error), flush=True)
    return 201, {}


@route("POST", "reviews")
def review(product: str, user: str, stars: int) -> Response:
    return insert("INSERT INTO reviews VALUES (%s, %s, %s) RETURNING author", product, user, stars)


@route("GET", "reviews")
def rating(product: str) -> Response:
    return first(sql("SELECT count(*), avg(stars)::float FROM reviews WHERE product = %s", product), "count", "stars")


serve()

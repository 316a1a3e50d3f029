import time
import unittest
from typing import Any

from client import call, unique


class ShopTest(unittest.TestCase):
    def setUp(self) -> None:
        self.name = unique()
        self.user = self.create("/users", self.name)
        self.product = self.create("/products", {"price": 10, "stock": 5})

    def expect(self, status: int, method: str, path: str, body: object = None) -> Any:
        actual, value = call(method, path, body)
        self.assertEqual(actual, status, f"{method} {path}")
        return value

    def get(self, path: str) -> Any:
        return self.expect(200, "GET", path)

    def create(self, path: str, body: object) -> Any:
        return self.expect(201, "POST", path, body).get("id")

    def balance(self) -> Any:
        return self.get(f"/users/{self.user}")["balance"]

    def stock(self) -> Any:
        return self.get(f"/products/{self.product}")["stock"]

    def state(self, order: int) -> Any:
        return self.get(f"/orders/{order}")["state"]

    def deposit(self, amount: int) -> None:
        self.expect(200, "POST", f"/deposits/{self.user}", amount)

    def order(self, count: int = 2) -> Any:
        return self.create("/orders", {"user": self.user, "product": self.product, "count": count})

    def paid_order(self) -> Any:
        self.deposit(50)
        order = self.order()
        self.create("/payments", order)
        return order

    def shipped_order(self) -> Any:
        order = self.paid_order()
        deadline = time.monotonic() + 10
        while self.state(order) != "shipped":
            self.assertLess(time.monotonic(), deadline, "the order was not shipped")
            time.sleep(0.2)
        return order


class Accounts(ShopTest):
    def test_new_user(self) -> None:
        self.assertEqual(self.get(f"/users/{self.user}"), {"name": self.name, "balance": 0})

    def test_name_is_taken(self) -> None:
        self.expect(409, "POST", "/users", self.name)

    def test_unknown_user(self) -> None:
        self.expect(404, "GET", "/users/0")

    def test_deposit(self) -> None:
        self.deposit(30)
        self.assertEqual(self.balance(), 30)

    def test_deposits_add_up(self) -> None:
        self.deposit(30)
        self.deposit(12)
        self.assertEqual(self.balance(), 42)

    def test_negative_deposit(self) -> None:
        self.expect(400, "POST", f"/deposits/{self.user}", -1)
        self.assertEqual(self.balance(), 0)

    def test_deposit_for_unknown_user(self) -> None:
        self.expect(404, "POST", "/deposits/0", 5)


class Carts(ShopTest):
    def test_empty(self) -> None:
        self.assertEqual(self.get(f"/carts/{self.user}"), [])

    def test_add(self) -> None:
        self.expect(200, "PUT", f"/carts/{self.user}/{self.product}")
        self.assertEqual(self.get(f"/carts/{self.user}"), [self.product])

    def test_add_twice(self) -> None:
        self.expect(200, "PUT", f"/carts/{self.user}/{self.product}")
        self.expect(200, "PUT", f"/carts/{self.user}/{self.product}")
        self.assertEqual(self.get(f"/carts/{self.user}"), [self.product])

    def test_remove(self) -> None:
        self.expect(200, "PUT", f"/carts/{self.user}/{self.product}")
        self.expect(200, "DELETE", f"/carts/{self.user}/{self.product}")
        self.assertEqual(self.get(f"/carts/{self.user}"), [])

    def test_unknown_product(self) -> None:
        self.expect(404, "PUT", f"/carts/{self.user}/0")
        self.assertEqual(self.get(f"/carts/{self.user}"), [])

    def test_reserves_nothing(self) -> None:
        self.expect(200, "PUT", f"/carts/{self.user}/{self.product}")
        self.assertEqual(self.stock(), 5)

    def test_is_private(self) -> None:
        other = self.create("/users", unique())
        self.expect(200, "PUT", f"/carts/{self.user}/{self.product}")
        self.assertEqual(self.get(f"/carts/{other}"), [])


class Catalog(ShopTest):
    def test_new_product(self) -> None:
        self.assertEqual(self.get(f"/products/{self.product}"), {"price": 10, "stock": 5})

    def test_unknown_product(self) -> None:
        self.expect(404, "GET", "/products/0")

    def test_free_product(self) -> None:
        self.expect(409, "POST", "/products", {"price": 0, "stock": 1})

    def test_change_price(self) -> None:
        self.expect(200, "PUT", f"/prices/{self.product}", 12)
        self.assertEqual(self.get(f"/products/{self.product}")["price"], 12)

    def test_new_order_has_new_price(self) -> None:
        self.expect(200, "PUT", f"/prices/{self.product}", 12)
        self.assertEqual(self.get(f"/orders/{self.order()}")["total"], 24)

    def test_old_order_keeps_its_price(self) -> None:
        order = self.order()
        self.expect(200, "PUT", f"/prices/{self.product}", 12)
        self.assertEqual(self.get(f"/orders/{order}")["total"], 20)


class Logins(ShopTest):
    def test_log_in(self) -> None:
        token = self.create("/sessions", self.user)
        self.assertEqual(self.get(f"/sessions/{token}"), self.user)

    def test_log_out(self) -> None:
        token = self.create("/sessions", self.user)
        self.expect(200, "DELETE", f"/sessions/{token}")
        self.expect(404, "GET", f"/sessions/{token}")

    def test_other_session_stays(self) -> None:
        token = self.create("/sessions", self.user)
        other = self.create("/sessions", self.user)
        self.expect(200, "DELETE", f"/sessions/{token}")
        self.assertEqual(self.get(f"/sessions/{other}"), self.user)

    def test_unknown_user(self) -> None:
        self.expect(404, "POST", "/sessions", 0)


class Orders(ShopTest):
    def test_place(self) -> None:
        self.assertEqual(self.get(f"/orders/{self.order()}"), {"total": 20, "state": "open"})

    def test_reserves_stock(self) -> None:
        self.order()
        self.assertEqual(self.stock(), 3)

    def test_sell_out(self) -> None:
        self.order(2)
        self.order(3)
        self.assertEqual(self.stock(), 0)

    def test_too_many(self) -> None:
        self.expect(409, "POST", "/orders", {"user": self.user, "product": self.product, "count": 6})
        self.assertEqual(self.stock(), 5)

    def test_unknown_buyer(self) -> None:
        self.expect(409, "POST", "/orders", {"user": 0, "product": self.product, "count": 1})
        self.assertEqual(self.stock(), 5)

    def test_cancel(self) -> None:
        order = self.order()
        self.expect(200, "DELETE", f"/orders/{order}")
        self.assertEqual(self.state(order), "canceled")
        self.assertEqual(self.stock(), 5)

    def test_cancel_twice(self) -> None:
        order = self.order()
        self.expect(200, "DELETE", f"/orders/{order}")
        self.expect(409, "DELETE", f"/orders/{order}")
        self.assertEqual(self.stock(), 5)


class Payments(ShopTest):
    def test_charge(self) -> None:
        self.paid_order()
        self.assertEqual(self.balance(), 30)

    def test_charge_once(self) -> None:
        self.expect(409, "POST", "/payments", self.paid_order())
        self.assertEqual(self.balance(), 30)

    def test_insufficient_balance(self) -> None:
        self.deposit(19)
        order = self.order()
        self.expect(402, "POST", "/payments", order)
        self.assertEqual(self.state(order), "open")
        self.assertEqual(self.balance(), 19)

    def test_exact_balance(self) -> None:
        self.deposit(20)
        self.create("/payments", self.order())
        self.assertEqual(self.balance(), 0)

    def test_order_was_canceled(self) -> None:
        self.deposit(50)
        order = self.order()
        self.expect(200, "DELETE", f"/orders/{order}")
        self.expect(409, "POST", "/payments", order)
        self.assertEqual(self.balance(), 50)

    def test_too_late_to_cancel(self) -> None:
        self.expect(409, "DELETE", f"/orders/{self.paid_order()}")
        self.assertEqual(self.stock(), 3)


class Ratings(ShopTest):
    def test_none(self) -> None:
        self.assertEqual(self.get(f"/reviews/{self.product}"), {"count": 0, "stars": None})

    def test_one(self) -> None:
        self.create(f"/reviews/{self.product}/{self.user}", 4)
        self.assertEqual(self.get(f"/reviews/{self.product}"), {"count": 1, "stars": 4})

    def test_average(self) -> None:
        other = self.create("/users", unique())
        self.create(f"/reviews/{self.product}/{self.user}", 4)
        self.create(f"/reviews/{self.product}/{other}", 1)
        self.assertEqual(self.get(f"/reviews/{self.product}"), {"count": 2, "stars": 2.5})

    def test_only_once(self) -> None:
        self.create(f"/reviews/{self.product}/{self.user}", 4)
        self.expect(409, "POST", f"/reviews/{self.product}/{self.user}", 1)
        self.assertEqual(self.get(f"/reviews/{self.product}")["stars"], 4)


class Returns(ShopTest):
    def test_not_shipped(self) -> None:
        self.expect(409, "POST", "/returns", self.order())
        self.assertEqual(self.balance(), 0)

    def test_refund(self) -> None:
        self.create("/returns", self.shipped_order())
        self.assertEqual(self.balance(), 50)

    def test_restock(self) -> None:
        self.create("/returns", self.shipped_order())
        self.assertEqual(self.stock(), 5)

    def test_state(self) -> None:
        order = self.shipped_order()
        self.create("/returns", order)
        self.assertEqual(self.state(order), "returned")

    def test_twice(self) -> None:
        order = self.shipped_order()
        self.create("/returns", order)
        self.expect(409, "POST", "/returns", order)
        self.assertEqual(self.balance(), 50)


class Shipping(ShopTest):
    def test_notification(self) -> None:
        order = self.shipped_order()
        self.assertEqual(self.get(f"/notifications/{self.user}"), [order])

    def test_two_orders(self) -> None:
        orders = [self.shipped_order(), self.shipped_order()]
        self.assertEqual(self.get(f"/notifications/{self.user}"), orders)

    def test_unpaid_order_stays(self) -> None:
        order = self.order()
        self.shipped_order()
        self.assertEqual(self.state(order), "open")

    def test_others_are_not_notified(self) -> None:
        other = self.create("/users", unique())
        self.shipped_order()
        self.assertEqual(self.get(f"/notifications/{other}"), [])

#!/usr/bin/python3
"""A set in one Redis (g-set), which keeps a log of its commands. The server is on the first node, for the clients of all.

apt-get install redis-server
eddy simulate -w g-set --bin Examples/Servers/redis_set.py --env OPTIONS='--appendfsync everysec' --node-count 3 \
  --concurrency 2n --rate 20 --time-limit 12 --latency 10 --fault 'power-loss n0 8..9' --seeds 1..10 -- {dir}
"""
from redis import call
from server import OPTIONS, Adapter


class RedisSet(Adapter):
    def start(self) -> None:
        if self.name == self.names[0]:
            self.run("redis-server", "--protected-mode", "no", "--dir", self.directory, "--appendonly", "yes", *OPTIONS)

    def check(self) -> None:
        self.redis("SCARD", "set")

    def add(self, request: dict) -> None:
        self.redis("SADD", "set", request["element"])

    def read(self, request: dict) -> dict:
        return {"value": sorted(map(int, self.redis("SMEMBERS", "set")))}

    def redis(self, *command: object) -> object:
        return call(self.names[0], 6379, *command)


if __name__ == "__main__":
    RedisSet().serve()

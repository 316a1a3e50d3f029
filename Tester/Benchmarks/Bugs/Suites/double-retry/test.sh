#!/bin/sh
set -e
account=$(od -An -N8 -tx8 /dev/urandom | tr -d ' ')
curl -fsS -m 5 -o /dev/null -d 70 "api:8000/deposits/$account"
curl -fsS -m 5 -o /dev/null -d 5 "api:8000/deposits/$account"
balance=$(curl -fsS -m 5 "api:8000/balances/$account")
[ "$balance" = 75 ] || { echo "expected 75, got $balance"; exit 1; }

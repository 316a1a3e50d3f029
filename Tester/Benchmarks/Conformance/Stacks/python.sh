#!/bin/sh
case $1 in
  version) python3 --version ;;
  serve) exec python3 -m http.server 8080 ;;
  ready) curl -fsS http://127.0.0.1:8080/ ;;
  use) curl -fsS http://server:8080/ ;;
esac

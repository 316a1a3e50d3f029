#!/bin/sh
case $1 in
  version) java --version ;;
  build) javac Shop.java ;;
  serve) exec java -cp "${0%/*}" Shop ;;
  ready) curl -fsS http://127.0.0.1:8080/ ;;
  use) curl -fsS http://server:8080/ ;;
esac

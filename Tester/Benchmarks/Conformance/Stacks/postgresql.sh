#!/bin/sh
case $1 in
  version) postgres --version ;;
  serve)
    if [ "$(id -u)" = 0 ]; then
      chown nobody .
      exec setpriv --reuid nobody --regid nogroup --clear-groups sh "$0" serve
    fi
    [ -d pg ] || { initdb -D pg -U app && echo 'host all all all trust' >> pg/pg_hba.conf && sync; }
    rm -f pg/postmaster.pid
    exec postgres -D pg -h 0.0.0.0 -k '' ;;
  ready) pg_isready -h 127.0.0.1 -U app -d postgres ;;
  use) psql -h server postgres app -c 'create table if not exists orders (id serial); insert into orders default values' ;;
esac

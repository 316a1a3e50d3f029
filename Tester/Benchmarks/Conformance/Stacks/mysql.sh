#!/bin/sh
options="--no-defaults --user=$(id -un) --datadir=$PWD/mysql --socket=$PWD/socket --mysqlx=off"
# shellcheck disable=SC2086
case $1 in
  version) mysqld --version ;;
  serve)
    [ -d mysql ] || { mysqld $options --initialize-insecure && sync; }
    echo "create user if not exists app; grant all on *.* to app;" > init.sql
    rm -f socket.lock
    exec mysqld $options --init-file="$PWD/init.sql" ;;
  ready) mysql --no-defaults -h 127.0.0.1 -u app -e 'select 1' ;;
  use)
    mysql --no-defaults -h server -u app -e 'create database if not exists shop;
      create table if not exists shop.orders (id serial); insert into shop.orders values (); select count(*) from shop.orders' ;;
esac

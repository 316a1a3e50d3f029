#!/bin/sh
case $1 in
  version) mongod --version ;;
  serve) exec mongod --dbpath . --replSet shop --bind_ip_all --nounixsocket ;;
  ready)
    python3 -c 'import pymongo
admin = pymongo.MongoClient("127.0.0.1", directConnection=True).admin
if "setName" not in admin.command("hello"):
    admin.command("replSetInitiate", {"_id": "shop", "members": [{"_id": 0, "host": "127.0.0.1"}]})
assert admin.command("hello")["isWritablePrimary"]' ;;
  use)
    python3 -c 'import pymongo
print(pymongo.MongoClient("server", directConnection=True).shop.orders.insert_one({}).inserted_id)' ;;
esac

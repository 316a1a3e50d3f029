#!/bin/sh
# Starts a founding member, or joins the members that the test has listed in /config.
state=new
cluster=etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
if [ -f /config/cluster ]; then
  state=existing
  cluster=$(cat /config/cluster)
fi
name=$(uname -n)
exec etcd --name "$name" --data-dir /data/etcd --logger zap --log-level warn \
  --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls "http://$name:2380" \
  --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://$name:2379" \
  --initial-cluster "$cluster" --initial-cluster-state "$state"

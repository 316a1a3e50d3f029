#!/bin/sh
# Starts the node. The flags make the virtual machine start quickly, compile only what runs often, and keep its files out of
# /tmp. Its random numbers come from the kernel instead of the clock, so that a seed does not depend on the class path.
exec java -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10 -XX:+UseSerialGC -XX:-UsePerfData \
  -Djava.util.secureRandomSeed=true -cp "${0%/*}/../build/java" Node "$@"

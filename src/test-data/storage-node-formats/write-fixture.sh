#!/usr/bin/env bash
# Usage: write-fixture.sh LAUNCHER RELEASE.tar.gz (Linux)
# Writes the directories of three storage nodes with a release, after SIGKILL. They hold archived
# segments, a snapshot and an open log ledger. StoredStorageNodesIT opens every fixture. Never
# regenerate that of a release.
set -euo pipefail
m=$(realpath "$1")
out=$(realpath "$2")
work=$(mktemp -d)
trap 'kill -9 $(jobs -p) 2>/dev/null || :; rm -rf "$work"' EXIT
cd "$work"

# A node's address is part of its data, so the test uses the same ones.
peers=127.3.0.1:12181,127.3.0.2:12181,127.3.0.3:12181
for id in 1 2 3; do
  "$m" storage --id $id --peers $peers --data-dir storage$id --bootstrap -Dbookie.zkTimeout=12000 \
    -Dzookeeper.syncLimit=60 -Dzookeeper.initLimit=120 -Dzookeeper.preAllocSize=64 \
    -Dbookie.journalPreAllocSizeMB=1 &
done
serve() {
  : >broker.out
  "$m" serve --cluster $peers --host 127.0.0.1 --port 0 --http-port 0 --data-dir cache \
    -Dminikafka.cluster.connect-timeout-ms=300000 -Dminikafka.cluster.session-timeout-ms=12000 \
    '-Dquarkus.log.category."io.minikafka.cluster.snapshot".level=DEBUG' "$@" >broker.out 2>&1 &
  broker=$!
  until [[ $(<broker.out) =~ data\ port\ ([0-9]+),\ HTTP\ port\ ([0-9]+) ]]; do
    kill -0 $broker
    sleep 0.2
  done
  export MINIKAFKA_BROKER=127.0.0.1:${BASH_REMATCH[1]} MINIKAFKA_ADMIN=127.0.0.1:${BASH_REMATCH[2]}
}

serve -Dminikafka.cluster.snapshot-interval-ms=5000
"$m" topic create numbers --config retention.ms=-1 --config segment.bytes=1024
seq 1 450 | "$m" produce numbers
lines=$(wc -l <broker.out)
seq 451 900 | "$m" produce numbers
until [[ $(tail -n +$((lines + 1)) broker.out) == *'Published a snapshot'* ]]; do sleep 0.2; done
kill $broker
wait $broker || :

# These records are only in the open ledger.
serve
seq 901 1000 | "$m" produce numbers
kill -9 $(jobs -p)
wait || :
tar --owner=0 --group=0 --numeric-owner --sparse --exclude='LOG*' -czf "$out" storage1 storage2 storage3

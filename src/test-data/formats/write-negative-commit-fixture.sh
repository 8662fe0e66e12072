#!/usr/bin/env bash
# Usage: NODE_PATH=DIR_WITH_KAFKAJS write-negative-commit-fixture.sh LAUNCHER OUTPUT_DIR
# Writes a data directory after SIGKILL in which a group has committed -2.
# StoredFormatsIT opens it. Never regenerate the fixture of a released version.
set -euo pipefail
m=$(realpath "$1")
mkdir -p "$2"
out=$(realpath "$2")
work=$(mktemp -d)
trap 'kill "$broker" 2>/dev/null || :; rm -rf "$work"' EXIT
cd "$work"

: >broker.out
"$m" serve --host 127.0.0.1 --port 0 --http-port 0 --data-dir data >broker.out 2>&1 &
broker=$!
until [[ $(<broker.out) =~ data\ port\ ([0-9]+),\ HTTP\ port\ ([0-9]+) ]]; do
  kill -0 "$broker"
  sleep 0.2
done
export MINIKAFKA_BROKER=127.0.0.1:${BASH_REMATCH[1]} MINIKAFKA_ADMIN=127.0.0.1:${BASH_REMATCH[2]}

"$m" topic create orders --partitions 2 --config retention.ms=-1 --config segment.ms=36500d
"$m" log append orders 0 --value first
"$m" consume orders --group audit >/dev/null
"$m" group reset audit --to-earliest --yes

node - <<'JS'
const admin = new (require('kafkajs').Kafka)({ brokers: [process.env.MINIKAFKA_BROKER] }).admin()
admin.connect()
  .then(() => admin.resetOffsets({ groupId: 'rewound', topic: 'orders', earliest: true }))
  .then(() => process.exit())
JS

cat >"$out/expected.txt" <<'EXPECTED'
$ group list
{"group":"audit"}
{"group":"rewound","committedPartitionCount":2}
EXPECTED

kill -KILL "$broker"
wait "$broker" || :
tar --owner=0 --group=0 --numeric-owner -czf "$out/killed.tar.gz" data

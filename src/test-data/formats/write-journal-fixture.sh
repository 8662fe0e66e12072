#!/usr/bin/env bash
# Usage: write-journal-fixture.sh LAUNCHER OUTPUT_DIR
# Writes a data directory after SIGKILL in which some records exist only in the journal, as after a
# power failure. StoredFormatsIT opens it. Never regenerate the fixture of a released version.
set -euo pipefail
m=$(realpath "$1")
mkdir -p "$2"
out=$(realpath "$2")
work=$(mktemp -d)
trap 'kill "$broker" 2>/dev/null || :; rm -rf "$work"' EXIT
cd "$work"

: >broker.out
MINIKAFKA_STORAGE_DIRTY_FORCE_INTERVAL_MS=3600000 \
  "$m" serve --host 127.0.0.1 --port 0 --http-port 0 --data-dir data >broker.out 2>&1 &
broker=$!
until [[ $(<broker.out) =~ data\ port\ ([0-9]+),\ HTTP\ port\ ([0-9]+) ]]; do
  kill -0 "$broker"
  sleep 0.2
done
export MINIKAFKA_BROKER=127.0.0.1:${BASH_REMATCH[1]} MINIKAFKA_ADMIN=127.0.0.1:${BASH_REMATCH[2]}

"$m" topic create orders --partitions 32 --config retention.ms=-1 --config segment.ms=36500d
until [ -e data/journal ]; do
  seq 200 | sed 's/.*/key&:order &/' | "$m" produce orders --key-separator : --no-idempotence
done
segment=$(echo data/*/1/00000000000000000000.log)
size=$(stat -c %s "$segment")
"$m" log append orders 1 --value only-in-the-journal
grep -q only-in-the-journal data/journal.0
"$m" consume orders --group audit >/dev/null
"$m" group reset audit --to-earliest --yes
echo '$ consume orders --partition 1' >"$out/expected.txt"
"$m" consume orders --partition 1 --output json >>"$out/expected.txt"

kill -KILL "$broker"
wait "$broker" || :
truncate -s "$size" "$segment"
tar --owner=0 --group=0 --numeric-owner -czf "$out/killed.tar.gz" data

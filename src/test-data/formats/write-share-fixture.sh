#!/usr/bin/env bash
# Usage: write-share-fixture.sh LAUNCHER OUTPUT_DIR KAFKA_CLIENTS_CLASS_PATH
# Writes a data directory after SIGKILL with a share group: a member, delivery counts, finished
# ranges and an undoable reset. StoredFormatsIT opens it. Never regenerate that of a released version.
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

"$m" topic create orders --config retention.ms=-1 --config segment.ms=36500d
seq 6 | "$m" produce orders
"$m" consume orders --group audit >/dev/null
"$m" group reset audit --to-earliest --yes

# Accepts offsets 0, 2 and 4 in two groups, and ends without leaving them.
cat >Worker.java <<'JAVA'
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.serialization.StringDeserializer;

void main() {
  for (String group : List.of("jobs", "rewound")) {
    Map<String, Object> config = Map.of(
        "bootstrap.servers", System.getenv("MINIKAFKA_BROKER"), "group.id", group, "share.acknowledgement.mode", "explicit");
    var worker = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    worker.subscribe(List.of("orders"));
    worker.poll(Duration.ofMinutes(1)).forEach(
        record -> worker.acknowledge(record, record.offset() % 2 == 0 ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE));
    worker.commitSync();
  }
  Runtime.getRuntime().halt(0);
}
JAVA
for group in jobs rewound; do "$m" group reset $group --topic orders --to-earliest --yes; done
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "$3" Worker.java
"$m" group reset rewound --to-earliest --force --yes

cat >"$out/expected.txt" <<'EXPECTED'
$ group list
{"group":"audit"}
{"group":"jobs","kind":"share","totalLagRecords":3}
{"group":"rewound","kind":"share","totalLagRecords":6}
$ group undo rewound --force --yes
{}
$ group list
{"group":"audit"}
{"group":"jobs"}
{"group":"rewound","totalLagRecords":3}
EXPECTED

kill -KILL "$broker"
wait "$broker" || :
tar --owner=0 --group=0 --numeric-owner -czf "$out/killed.tar.gz" data

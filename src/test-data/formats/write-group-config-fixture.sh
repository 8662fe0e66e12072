#!/usr/bin/env bash
# Usage: write-group-config-fixture.sh LAUNCHER OUTPUT_DIR KAFKA_CLIENTS_CLASS_PATH
# Writes a data directory after SIGKILL with a group config, and with a classic member in a KIP-848
# group. StoredFormatsIT opens it. Never regenerate the fixture of a released version.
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

# Ends without leaving the group. The sessions are long, so that a slow test still finds both members.
cat >Mixed.java <<'JAVA'
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

void main() throws Exception {
  String broker = System.getenv("MINIKAFKA_BROKER");
  var set = new AlterConfigOp(new ConfigEntry("consumer.session.timeout.ms", "600000"), AlterConfigOp.OpType.SET);
  Admin.create(Map.of("bootstrap.servers", broker))
      .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, "mixed"), List.of(set))).all().get();
  var members = new ArrayList<KafkaConsumer<String, String>>();
  for (var own : List.of(Map.of("session.timeout.ms", "600000"), Map.of("group.protocol", "consumer"))) {
    var config = new HashMap<String, Object>(own);
    config.putAll(Map.of("bootstrap.servers", broker, "group.id", "mixed"));
    members.add(new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer()));
    members.getLast().subscribe(List.of("orders"));
    while (members.getLast().assignment().isEmpty()) {
      members.forEach(member -> member.poll(Duration.ofMillis(50)));
    }
  }
  Runtime.getRuntime().halt(0);
}
JAVA
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "$3" Mixed.java

cat >"$out/expected.txt" <<'EXPECTED'
$ group list
{"group":"audit"}
{"group":"mixed","kind":"consumer","memberCount":2}
EXPECTED

kill -KILL "$broker"
wait "$broker" || :
tar --owner=0 --group=0 --numeric-owner -czf "$out/killed.tar.gz" data

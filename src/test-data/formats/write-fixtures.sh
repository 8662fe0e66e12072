#!/usr/bin/env bash
# Usage: write-fixtures.sh LAUNCHER OUTPUT_DIR KAFKA_CLIENTS_CLASS_PATH (needs curl, kcat, and confluent-kafka and kafka-python for Python)
# Writes the fixtures of a format version with the build that introduced it: a backup archive, the
# data directory after SIGKILL and after a clean shutdown, and what that build reads (expected.txt).
# StoredFormatsIT opens every fixture. Never regenerate those of a released version.
set -euo pipefail
m=$(realpath "$1")
clients=$(realpath "$(dirname "$0")/../../clients")
mkdir -p "$2"
out=$(realpath "$2")
work=$(mktemp -d)
trap 'kill "$broker" ${member:-} 2>/dev/null || :; rm -rf "$work"' EXIT
cd "$work"

start() {
  : >broker.out
  "$m" serve --host 127.0.0.1 --port 0 --http-port 0 --data-dir data "$@" >broker.out 2>&1 &
  broker=$!
  until [[ $(<broker.out) =~ data\ port\ ([0-9]+),\ HTTP\ port\ ([0-9]+) ]]; do
    kill -0 "$broker"
    sleep 0.2
  done
  export MINIKAFKA_BROKER=127.0.0.1:${BASH_REMATCH[1]} MINIKAFKA_ADMIN=127.0.0.1:${BASH_REMATCH[2]}
}
stop() { # signal, fixture name
  kill "-$1" "$broker"
  wait "$broker" || :
  tar --owner=0 --group=0 --numeric-owner -czf "$out/$2.tar.gz" data
}
create() { "$m" topic create "$@" --config retention.ms=-1 --config segment.bytes=1024; }
expect() { printf '$ %s\n' "$*" && "$m" "$@" --output json; }

# Format version 6: an allow and a deny for groups of users.
echo secret-password >password
start -Dminikafka.security.enabled=true -Dminikafka.security.admin-password-file=password
"$m" acl create Group:payments --operation read --topic '*' --user admin --password-file password
"$m" acl create Group:temps --yes --deny --operation all --topic users --user admin --password-file password
kill "$broker"
wait "$broker" || :

# Format version 8: a paused queue with error texts, whose failures are archived for lack of memory.
start -Dminikafka.security.enabled=false -Dminikafka.group.max-bytes=128KiB
"$m" topic create bounces --config retention.ms=-1
seq 0 999 | "$m" produce bounces
PYTHONPATH=$clients /usr/bin/python3 -B - <<'EOF'
import os, threading
from minikafka import Queue, Reject
stop = threading.Event()
def run(job):
    if job.offset == 999:
        stop.set()
    if job.offset % 2:
        raise Reject("odd")
Queue("http://" + os.environ["MINIKAFKA_ADMIN"], "bounces", on_error=lambda *_: None).work("bouncers", run, stop=stop)
EOF
"$m" group alter bouncers --config share.ordered=true --config share.max.deliveries.per.second=7
"$m" group pause bouncers
kill "$broker"
wait "$broker" || :

start -Dminikafka.security.enabled=false
create orders --partitions 2
seq 12 | sed 's/.*/key&:order &/' | "$m" produce orders --key-separator :
"$m" log append orders 0 --key gone --null-value --header reason=test
"$m" topic delete-records orders 1 --before 2 --yes

create users --config cleanup.policy=compact --config min.cleanable.dirty.ratio=0.01
for n in 1 2 3; do
  printf 'only%s:x\nada:%0400d\nbob:%0400d\n' $n $n $n | "$m" produce users --key-separator :
done
until [ "$("$m" consume users | wc -l)" -le 7 ]; do sleep 1; done
# The contents must not change as the fixture ages.
"$m" topic alter users --config min.compaction.lag.ms=36500d

create repaired
for n in 1 2 3; do printf 'batch-%s-%0600d\n' $n 0 | "$m" produce repaired; done
printf X | dd of="$(grep -rl batch-2- data)" bs=1 seek=300 conv=notrunc
"$m" log verify repaired || :
"$m" log repair repaired 0 --skip 1 --yes

"$m" consume orders --group billing --max 3
"$m" consume orders --group audit
"$m" group reset audit --to-earliest --yes

# Format and catalog version 5: a protected topic, a negative commit, and failed records of share groups.
create jobs --config deletion.protection.enable=true
create dlq.sent --config errors.deadletterqueue.group.enable=true
seq 4 | "$m" produce jobs
for group in sent waiting; do
  "$m" group alter $group --config share.auto.offset.reset=earliest --config share.retry.backoff.ms=1d \
    --config errors.deadletterqueue.topic.name=dlq.$group --config errors.deadletterqueue.copy.record.enable=true
done
cat >Worker.java <<'JAVA'
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.serialization.StringDeserializer;

void main() {
  for (String group : List.of("sent", "waiting")) {
    Map<String, Object> config = Map.of(
        "bootstrap.servers", System.getenv("MINIKAFKA_BROKER"), "group.id", group, "share.acknowledgement.mode", "explicit");
    try (var worker = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      worker.subscribe(List.of("jobs"));
      worker.poll(Duration.ofMinutes(1)).forEach(
          record -> worker.acknowledge(record, record.offset() < 3 ? AcknowledgeType.REJECT : AcknowledgeType.RELEASE));
      worker.commitSync();
    }
  }
}
JAVA
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "$3" Worker.java
"$m" consume dlq.sent --follow --max 3
"$m" group redrive sent --letter 0:1 --yes
/usr/bin/python3 - <<'EOF'
import os
from kafka import KafkaConsumer, OffsetAndMetadata, TopicPartition
consumer = KafkaConsumer(bootstrap_servers=os.environ["MINIKAFKA_BROKER"], group_id="negative", api_version=(2, 1, 0))
consumer.commit({TopicPartition("jobs", 0): OffsetAndMetadata(-2, "")})
EOF

# Format and catalog version 7: a schedule with a delivered, a cancelled and a waiting job.
# It is paused, so that the contents do not change as the fixture ages.
create reminders
create reminders.later --config schedule.target.topic=reminders
echo delivered | "$m" produce reminders.later --key a
printf 'b:cancelled\nb:NULL\n' | "$m" produce reminders.later --key-separator : --null-value NULL --at +1d
"$m" consume reminders --follow --max 1
"$m" topic alter reminders.later --config schedule.target.topic=
echo waiting | "$m" produce reminders.later --key c --at "$(date -u -d "300 days ago" +%FT%TZ)"

# Format version 8: a queue whose 40 running jobs have claims, and need pages.
create videos
seq 100 | "$m" produce videos
"$m" group alter encoders --config share.record.lock.duration.ms=1h
post() { curl -fsS -X POST -o /dev/null -w '%header{minikafka-receipt}' "http://$MINIKAFKA_ADMIN/v1/$1"; }
for _ in $(seq 40); do
  post groups/encoders/topics/videos/next >/dev/null
  post "receipts/$(post groups/encoders/topics/videos/next)/accept"
done
# A used topic, whose only group is deleted.
create mails
seq 3 | "$m" produce mails
post "receipts/$(post groups/mailers/topics/mails/next)/accept"
# The HTTP worker remains a member for one session timeout.
until "$m" group delete mailers --yes; do sleep 5; done

# Format and catalog version 9: a queue with a snoozed job, a job with an ID, and a delayed and a recurring job.
# Its schedule is paused, and it keeps finished jobs, so that the contents do not change as the fixture ages.
"$m" topic create invoices --queue --config retention.finished.ms=36500d
echo snoozed | "$m" produce invoices
post "receipts/$(post groups/invoices/topics/invoices/next)/return?delay=24h"
curl -fsS -d once "http://$MINIKAFKA_ADMIN/v1/topics/invoices/records?id=once"
"$m" schedule pause invoices.later
echo delayed | "$m" produce invoices --id delayed --at +1d
echo nightly | "$m" produce invoices --id nightly --cron '0 6 * * *' --zone Europe/Berlin

# Format version 2. This comes later, because its member and its transaction time out.
create kafka --config message.timestamp.type=LogAppendTime
create kafka-compacted --config cleanup.policy=compact --config min.cleanable.dirty.ratio=0.01
send() { kcat -P -b "$MINIKAFKA_BROKER" -X enable.idempotence=true -X linger.ms=200 -K : "$@"; }
for codec in gzip snappy lz4 zstd none; do
  printf '%s:%0200d\ngone:\n' $codec 0 | send -t kafka -z $codec -Z -H codec=$codec
  printf 'ada:%0200d\n%s:x\nbob:x\n' 0 $codec | send -t kafka-compacted -z $codec
done
printf 'roll:%01024d\n' 0 | send -t kafka-compacted
until [ "$("$m" consume kafka-compacted | wc -l)" -le 8 ]; do sleep 1; done
"$m" topic alter kafka-compacted --config min.compaction.lag.ms=36500d
"$m" topic delete-records kafka 0 --before 1 --yes
# The member is killed, so that its record stays in the offsets log.
kcat -b "$MINIKAFKA_BROKER" -X auto.offset.reset=earliest -X auto.commit.interval.ms=100 -G classic kafka &
member=$!
until [[ $("$m" offsets kafka --group classic --output json) =~ committed[A-Za-z]*\":\ ?10 ]]; do sleep 1; done
kill -KILL "$member"

# One committed, one aborted and one open transaction, each with a group offset.
create transactions
/usr/bin/python3 - <<'EOF'
import os
from confluent_kafka import Consumer, Producer, TopicPartition
config = {"bootstrap.servers": os.environ["MINIKAFKA_BROKER"]}
group = Consumer({**config, "group.id": "transactional"}).consumer_group_metadata()
producer = Producer({**config, "transactional.id": "fixture"})
producer.init_transactions()
ends = {"committed": producer.commit_transaction, "aborted": producer.abort_transaction, "open": lambda: os._exit(0)}
for offset, (value, end) in enumerate(ends.items(), 1):
    producer.begin_transaction()
    producer.produce("transactions", value)
    producer.flush()
    producer.send_offsets_to_transaction([TopicPartition("orders", 0, offset)], group)
    end()
EOF

echo secret-password | "$m" user create alice --member-of payments,temps --new-password-file /dev/stdin
"$m" quota set alice --produce 1MiB

# Catalog version 3.
create mirrored --config compression.zstd.level=5 --config max.message.bytes=2147483647

"$m" backup create archive.backup
gzip -9n <archive.backup >"$out/archive.backup.gz"
stop KILL killed
start
stop TERM clean

start
{
  expect consume orders --partition 0
  expect consume orders --partition 1
  expect consume users
  expect consume repaired
  expect offsets orders --group billing
  expect offsets orders --group audit
  expect consume kafka
  expect consume kafka-compacted
  expect offsets kafka --group classic
  expect consume transactions
  expect offsets orders --group transactional
  expect topic list
  expect user list
  expect quota list
  expect group dead-letters sent
  expect consume invoices
  expect consume invoices.later
  printf '%s\n' '$ schedule jobs invoices.later nightly' '{"cron":"0 6 * * *","zone":"Europe/Berlin"}'
  printf '%s\n' '$ topic describe invoices' \
    '{"/settings/schedule.topic/value":"invoices.later","/settings/retention.finished.ms/value":"3153600000000"}'
  printf '%s\n' '$ group describe invoices' '{"totalLagRecords":2}'
  printf '%s\n' '$ group describe encoders' '{"totalLagRecords":60,"totalInFlightRecords":40}'
  # Error texts expire, so they are not compared.
  printf '%s\n' '$ group configs bouncers' \
    '{"/settings/share.ordered/value":"true","/settings/share.max.deliveries.per.second/value":"7"}'
  printf '%s\n' '$ group jobs bouncers --state failed --max 0'
  seq 999 -2 1 | sed 's/.*/{"offset":&}/'
  printf '%s\n' '$ group resume bouncers' '{"changed":true}'
  # The records that wait get their letters once the topic exists.
  printf '%s\n' '$ topic create dlq.waiting --config errors.deadletterqueue.group.enable=true' '{}' \
    '$ consume dlq.waiting --follow --max 3' '{"value":"1"}' '{"value":"2"}' '{"value":"3"}'
  # Only the job that waits is delivered once the schedule resumes.
  printf '%s\n' '$ topic alter reminders.later --config schedule.target.topic=reminders' '{}' \
    '$ consume reminders --follow --max 2' '{"value":"delivered"}' '{"value":"waiting"}'
} >"$out/expected.txt"

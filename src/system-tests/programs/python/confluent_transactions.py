"""The scenario of ClientTransactionsIT.java, with confluent-kafka."""
import sys

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

address, name = sys.argv[1:]
config = {"bootstrap.servers": address}
consumer = Consumer({**config, "group.id": name, "enable.auto.commit": False, "enable.partition.eof": True})


def start():
    producer = Producer({**config, "transactional.id": name})
    producer.init_transactions()
    producer.list_topics(name)
    return producer


def write(producer, number):
    producer.begin_transaction()
    for partition in 0, 1:
        producer.produce(name, str(number), partition=partition)
    producer.flush()
    producer.send_offsets_to_transaction([TopicPartition(name, 0, number)], consumer.consumer_group_metadata())
    return producer


old = start()
write(old, 1).commit_transaction()
write(old, 2).abort_transaction()
write(old, 3)
new = start()
try:
    old.commit_transaction()
except KafkaException as e:
    print("fenced" if e.args[0].code() == KafkaError._FENCED else e)
write(new, 4).commit_transaction()
write(new, 5).abort_transaction()

for partition in 0, 1:
    consumer.assign([TopicPartition(name, partition, 0)])
    while True:
        message = consumer.poll()
        if not message.error():
            print(f"{partition}@{message.offset()}={message.value().decode()}")
        elif message.error().code() != KafkaError._PARTITION_EOF:
            raise KafkaException(message.error())
        elif message.offset() == 10:
            break
print("committed", consumer.committed([TopicPartition(name, 0)])[0].offset)
consumer.close()

// The scenario of ClientTransactionsIT.java, with kafkajs.
const { Kafka } = require('kafkajs')

const [address, name] = process.argv.slice(2)
const kafka = new Kafka({ brokers: [address], logCreator: () => ({ log }) => console.error(log) })

async function start() {
  const producer = kafka.producer({ transactionalId: name, maxInFlightRequests: 1 })
  await producer.connect()
  return producer
}

async function write(producer, number) {
  const transaction = await producer.transaction()
  await transaction.send({ topic: name, messages: [0, 1].map(partition => ({ partition, value: `${number}` })) })
  const topics = [{ topic: name, partitions: [{ partition: 0, offset: `${number}` }] }]
  await transaction.sendOffsets({ consumerGroupId: name, topics })
  return transaction
}

async function readToTheEnd() {
  const consumer = kafka.consumer({ groupId: `${name}-reader` })
  await consumer.connect()
  await consumer.subscribe({ topic: name, fromBeginning: true })
  const lines = []
  const finished = new Set()
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.END_BATCH_PROCESS, ({ payload }) => {
      if (payload.lastOffset === '9' && finished.add(payload.partition).size === 2) resolve()
    })
    const eachMessage = async ({ partition, message }) => lines.push(`${partition}@${message.offset}=${message.value}`)
    consumer.run({ eachMessage }).catch(reject)
  })
  return lines.sort()
}

async function main() {
  const old = await start()
  await (await write(old, 1)).commit()
  await (await write(old, 2)).abort()
  const abandoned = await write(old, 3)
  const successor = await start()
  await (await write(successor, 4)).commit()
  await abandoned.commit().catch(e => console.log(e.type === 'INVALID_PRODUCER_EPOCH' ? 'fenced' : e))
  await (await write(successor, 5)).abort()

  console.log((await readToTheEnd()).join('\n'))
  const admin = kafka.admin()
  await admin.connect()
  const [{ partitions }] = await admin.fetchOffsets({ groupId: name })
  console.log('committed', partitions[0].offset)
}

main().then(() => process.exit())

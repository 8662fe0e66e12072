// The commands of ClientContract.java, with kafkajs.
const fs = require('fs')
const { Kafka, CompressionTypes, ConfigResourceTypes } = require('kafkajs')

const [address, command, ...args] = process.argv.slice(2)
// The default logger writes to standard output, which holds the results.
const kafka = new Kafka({ brokers: [address], logCreator: () => ({ log }) => console.error(log) })

const parseText = text => (text === 'NULL' ? null : text)
const formatText = bytes => (bytes === null ? 'NULL' : bytes.toString())

function parse(line) {
  const [timestamp, key, value, pairs] = line.split('|')
  const headers = {}
  for (const [name, text] of pairs.split(',').filter(Boolean).map(pair => pair.split('='))) {
    headers[name] = [...(headers[name] ?? []), parseText(text)]
  }
  return { timestamp, key: parseText(key), value: parseText(value), headers }
}

function format({ timestamp, key, value, headers }) {
  const pairs = Object.entries(headers).flatMap(([name, values]) =>
    [values].flat().map(bytes => `${name}=${formatText(bytes)}`)
  )
  return [timestamp, formatText(key), formatText(value), pairs.join(',')].join('|')
}

async function produce(...codecs) {
  const records = fs.readFileSync(0, 'utf8').split('\n').filter(Boolean).map(parse)
  const producer = kafka.producer()
  await producer.connect()
  for (const codec of codecs) {
    const compression = { none: CompressionTypes.None, gzip: CompressionTypes.GZIP }[codec]
    // kafkajs leaves batching to the application.
    for (let from = 0; from < records.length; from += 1000) {
      const messages = records.slice(from, from + 1000)
      const [{ baseOffset }] = await producer.send({ topic: codec, compression, messages })
      messages.forEach((_, i) => console.log(`${Number(baseOffset) + i}`))
    }
  }
  await producer.disconnect()
}

async function consume(topic, groupId, count) {
  const consumer = kafka.consumer({ groupId })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  let remaining = Number(count)
  await new Promise((resolve, reject) => {
    const eachMessage = async ({ message }) => {
      console.log(format(message))
      if (--remaining === 0) resolve()
    }
    consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || reject(payload.error))
    consumer.run({ eachMessage }).catch(reject)
  })
  await consumer.disconnect()
}

async function offsets(topic, timestamp) {
  const client = kafka.admin()
  await client.connect()
  const [{ low, high }] = await client.fetchTopicOffsets(topic)
  const [{ offset }] = await client.fetchTopicOffsetsByTimestamp(topic, Number(timestamp))
  console.log(low, offset, high)
  await client.disconnect()
}

async function admin(created, deleted) {
  const client = kafka.admin()
  await client.connect()
  const configEntries = [{ name: 'retention.ms', value: '3600000' }]
  await client.createTopics({ topics: [{ topic: created, numPartitions: 2, configEntries }] })
  await client.createPartitions({ topicPartitions: [{ topic: created, count: 3 }] })
  await client.deleteTopics({ topics: [deleted] })
  const { resources } = await client.describeConfigs({
    resources: [{ type: ConfigResourceTypes.TOPIC, name: created, configNames: ['retention.ms'] }],
  })
  console.log(resources[0].configEntries[0].configValue)
  await client.disconnect()
}

async function reset(topic, groupId) {
  const client = kafka.admin()
  await client.connect()
  for (const earliest of [false, true]) {
    await client.resetOffsets({ groupId, topic, earliest })
    const [{ partitions }] = await client.fetchOffsets({ groupId, topics: [topic], resolveOffsets: true })
    console.log(partitions[0].offset)
  }
  await client.disconnect()
}

const commands = { produce, consume, offsets, admin, reset }
// After a reconnect, disconnect() can leave a socket open, which would keep Node.js running.
commands[command](...args).then(() => process.exit())

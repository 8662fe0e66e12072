# A broker for the host (localhost:9092) and for other services (kafka:19092). docs/develop/testing.md builds the image.
services:
  kafka:
    image: minikafka-kafka:1.0.0-SNAPSHOT
    ports:
      - 127.0.0.1:9092:9092
      - 127.0.0.1:9080:8080 # the console and the schema registry
    environment:
      KAFKA_LISTENERS: HOST://:9092,SERVICES://:19092
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9092,SERVICES://kafka:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,SERVICES:PLAINTEXT
      KAFKA_LOG_RETENTION_HOURS: "-1" # keep records for ever; Kafka's default is seven days
      MINIKAFKA_TOPICS: orders:3
    volumes:
      - kafka-data:/var/lib/kafka/data
    restart: unless-stopped
    healthcheck:
      test: [CMD, minikafka-ready]
      interval: 1s
      start_period: 1m

  # Stands for your application.
  client:
    image: minikafka-kafka:1.0.0-SNAPSHOT
    command: kafka-topics.sh --bootstrap-server kafka:19092 --describe --topic orders
    depends_on:
      kafka:
        condition: service_healthy

volumes:
  kafka-data:

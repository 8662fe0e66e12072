# Two brokers on a bucket, for trying a failover; see docs/operate/bucket-cluster.md. The keys are not
# secret, and everything is on one machine. Clients on the host use localhost:9092,localhost:9093.
services:
  broker1: &broker
    image: minikafka:1.0.0-SNAPSHOT
    ports:
      - 127.0.0.1:9092:9092
      - 127.0.0.1:8080:8080
    environment: &settings
      MINIKAFKA_CLUSTER_PEERS: s3://events/cluster
      MINIKAFKA_DEPLOYMENT_NAME: ${COMPOSE_PROJECT_NAME:-demo}
      # Without security, whoever reaches the ports above has full access.
      MINIKAFKA_HOST: 0.0.0.0
      MINIKAFKA_ADVERTISED_HOST: localhost
      MINIKAFKA_CLUSTER_CACHE_BYTES: 1GiB
      MINIKAFKA_BUCKET_CACHE_BYTES: 512MiB
      AWS_ENDPOINT_URL: http://s3:8333
      AWS_ACCESS_KEY_ID: demo
      AWS_SECRET_ACCESS_KEY: demo-secret
    mem_limit: 512m
    # A deposed leader exits, and returns as the standby.
    restart: unless-stopped
    stop_grace_period: 90s
    healthcheck:
      test: [CMD, minikafka, cluster, status, --check]
      interval: 30s
      start_period: 1m
    depends_on:
      s3:
        condition: service_healthy

  broker2:
    <<: *broker
    ports:
      - 127.0.0.1:9093:9092
      - 127.0.0.1:8081:8080
    environment:
      <<: *settings
      # A broker with an address of its own needs an ID of its own.
      MINIKAFKA_ADVERTISED_PORT: 9093
      MINIKAFKA_NODE_ID: 2

  s3:
    extends: {file: compose-bucket.yaml, service: s3}

volumes:
  bucket-data:

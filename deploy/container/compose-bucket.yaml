# A broker with a bucket, for trying a restore; see docs/operate/bucket.md. The keys are not secret, and the
# bucket is on the same machine. For real data, remove s3 and depends_on, and name your own bucket.
services:
  broker:
    image: minikafka:1.0.0-SNAPSHOT
    ports:
      - 127.0.0.1:9092:9092
      - 127.0.0.1:8080:8080
    environment:
      # Without security, whoever reaches the ports above has full access.
      MINIKAFKA_HOST: 0.0.0.0
      MINIKAFKA_ADVERTISED_HOST: localhost
      MINIKAFKA_BUCKET_URL: s3://events/demo
      # The owner of the prefix. A broker with this name and an empty volume restores from it.
      MINIKAFKA_DEPLOYMENT_NAME: ${COMPOSE_PROJECT_NAME:-demo}
      AWS_ENDPOINT_URL: http://s3:8333
      AWS_ACCESS_KEY_ID: demo
      AWS_SECRET_ACCESS_KEY: demo-secret
    volumes:
      - broker-data:/var/lib/minikafka
    # The broker sizes its heap from this limit.
    mem_limit: 512m
    restart: unless-stopped
    # Time for the last recovery point.
    stop_grace_period: 1m
    healthcheck:
      test: [CMD, minikafka, bucket, status, --check]
      interval: 30s
      start_period: 1m
    depends_on:
      s3:
        condition: service_healthy

  s3:
    image: docker.io/chrislusf/seaweedfs:4.18
    entrypoint: [weed]
    command:
      - server
      - -dir=/data
      - -ip=s3
      - -s3
      - -master.telemetry=false
      - -master.volumeSizeLimitMB=256
      - -volume.max=0
    environment:
      AWS_ACCESS_KEY_ID: demo
      AWS_SECRET_ACCESS_KEY: demo-secret
    volumes:
      - bucket-data:/data
    restart: unless-stopped
    # It also creates the bucket.
    healthcheck:
      test:
        - CMD-SHELL
        - printf 's3.bucket.create -name events\ns3.bucket.list\n' | weed shell -master=s3:9333 | grep -q 'events.size'
      interval: 10s
      start_period: 1m

volumes:
  broker-data:
  bucket-data:

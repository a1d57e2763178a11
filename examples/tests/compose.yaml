# STRONGROOM_IMAGE=localhost/strongroom:VERSION docker compose up
services:
  kms:
    image: ${STRONGROOM_IMAGE}
    command: [dev, --seed, /seed.json]
    volumes: ["./seed.json:/seed.json:ro"]
    ports: ["127.0.0.1:4566:4566"]
    healthcheck:
      test: [CMD, strongroom, ready, --container]
      interval: 1s
  app:
    image: amazon/aws-cli
    command: [kms, describe-key, --key-id, alias/payments]
    depends_on:
      kms: { condition: service_healthy }
    environment:
      AWS_ENDPOINT_URL: http://kms:4566
      AWS_REGION: us-east-1
      AWS_ACCESS_KEY_ID: test
      AWS_SECRET_ACCESS_KEY: test

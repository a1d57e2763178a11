#!/bin/sh
# A project's script for LocalStack: it waits by searching texts, and then creates a role and a key.
set -eu
url=http://localhost:4566
export AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_SESSION_TOKEN=test AWS_DEFAULT_REGION=us-east-1
for text in '"kms": "available"' '"kms": "running"' '"initScripts": "initialized"'; do
    curl -fs $url/_localstack/health | grep "$text"
done
curl -fs $url/_localstack/init/ready | grep '"completed": true'
curl -fs $url/_localstack/init | grep '"READY": true'
aws --endpoint-url $url iam create-role --role-name app \
    --assume-role-policy-document '{"Statement":{"Effect":"Allow","Principal":{"AWS":"000000000000"},"Action":"sts:AssumeRole"}}'
aws --endpoint-url $url kms create-key \
    --policy '{"Statement":{"Effect":"Allow","Principal":{"AWS":["000000000000","arn:aws:iam::000000000000:role/app"]},"Action":"kms:*","Resource":"*"}}'

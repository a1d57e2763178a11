#!/bin/sh
# A client of local-kms. Like the AWS Encryption SDK, it requires its own ARN in each answer.
set -eu
arn=arn:aws:kms:eu-west-2:000999999999:key/bc436485-5092-42b8-92a3-0aa8b93536c
kms() { curl -fsS http://localhost:8080 -H "X-Amz-Target: TrentService.$1" -d "{\"KeyId\": \"$arn\", $2}" | grep -F "\"$arn\""; }
blob=$(kms GenerateDataKey '"NumberOfBytes": 32' | grep -o '"CiphertextBlob":"[^"]*"')
kms Decrypt "$blob"

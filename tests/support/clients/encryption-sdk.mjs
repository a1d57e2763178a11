// The AWS Encryption SDK: encryption-sdk.mjs KEY encrypts a message under the KMS key and decrypts it again.
import assert from "node:assert";
import { buildClient, CommitmentPolicy, KmsKeyringNode } from "@aws-crypto/client-node";

const { encrypt, decrypt } = buildClient(CommitmentPolicy.REQUIRE_ENCRYPT_REQUIRE_DECRYPT);
const keyring = new KmsKeyringNode({ generatorKeyId: process.argv[2] });
const message = Buffer.from("for our eyes only ".repeat(10000));
const context = { stage: "test", tenant: "blue" };
const { result } = await encrypt(keyring, message, { encryptionContext: context });
assert(!result.includes("for our eyes only"));
const opened = await decrypt(keyring, result);
assert.deepEqual(opened.plaintext, message);
assert.equal(opened.messageHeader.encryptionContext.tenant, "blue");

result[result.length - 200] ^= 1;
await assert.rejects(decrypt(keyring, result));
console.log("encryption sdk ok");

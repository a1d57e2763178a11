// AWS's JavaScript client, with the operations that the AWS CLI and boto3 of Debian lack.
import assert from "node:assert";
import crypto from "node:crypto";
import {
    CreateKeyCommand, DecapsulateCommand, DeriveSharedSecretCommand, EncapsulateCommand, GetKeyLastUsageCommand, GetPublicKeyCommand, KMSClient, ListKeyRotationsCommand, RotateKeyOnDemandCommand,
} from "@aws-sdk/client-kms";
import { AwsSmithyRpcV2CborProtocol } from "@aws-sdk/core/protocols";

const kms = new KMSClient(process.argv[2] === "cbor" ? { protocol: AwsSmithyRpcV2CborProtocol } : {});
const keyOf = async (input) => (await kms.send(new CreateKeyCommand(input))).KeyMetadata.KeyId;

// A secret agreed on with somebody who has a key of their own.
const agreement = await keyOf({ KeySpec: "ECC_NIST_P256", KeyUsage: "KEY_AGREEMENT" });
const ours = crypto.createPublicKey({ key: Buffer.from((await kms.send(new GetPublicKeyCommand({ KeyId: agreement }))).PublicKey), format: "der", type: "spki" });
const other = crypto.generateKeyPairSync("ec", { namedCurve: "P-256" });
const agreed = await kms.send(new DeriveSharedSecretCommand({ KeyId: agreement, KeyAgreementAlgorithm: "ECDH", PublicKey: other.publicKey.export({ format: "der", type: "spki" }) }));
assert.deepEqual(Buffer.from(agreed.SharedSecret), crypto.diffieHellman({ privateKey: other.privateKey, publicKey: ours }));

// Rotation, and when a key was used last.
const key = await keyOf({});
await kms.send(new RotateKeyOnDemandCommand({ KeyId: key }));
assert.equal((await kms.send(new ListKeyRotationsCommand({ KeyId: key }))).Rotations.length, 1);
await kms.send(new GetKeyLastUsageCommand({ KeyId: key }));

if (typeof EncapsulateCommand === "function") {
    const kem = await keyOf({ KeySpec: "ML_KEM_768", KeyUsage: "KEY_ENCAPSULATION" }).catch(() => null);
    if (kem) {
        const sent = await kms.send(new EncapsulateCommand({ KeyId: kem, KeyEncapsulationAlgorithm: "ML_KEM_768" }));
        const received = await kms.send(new DecapsulateCommand({ KeyId: kem, KeyEncapsulationAlgorithm: "ML_KEM_768", CiphertextBlob: sent.CiphertextBlob }));
        assert.deepEqual(received.SharedSecret, sent.SharedSecret);
    }
}
console.log("kms ok");

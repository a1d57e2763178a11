namespace Strongroom.EndToEnd.Tests.Durability;

/// <summary>kill -9 of the KMS's process while a client makes keys and aliases: everything that was acknowledged exists and is complete.</summary>
public sealed class KmsKillTests : IDisposable
{
    private const string Maker = """
        import boto3, botocore, os, sys, time
        kms = boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"], config=botocore.config.Config(connect_timeout=2, read_timeout=10, retries={"max_attempts": 0}))
        made = open("made", "a", buffering=1)
        number = 0
        while not os.path.exists("enough"):
            number += 1
            try:
                key = kms.create_key()["KeyMetadata"]["KeyId"]
                blob = kms.encrypt(KeyId=key, Plaintext=key)["CiphertextBlob"].hex()
                kms.create_alias(AliasName=f"alias/killed-{os.getpid()}-{number}", TargetKeyId=key)
                print(key, blob, f"alias/killed-{os.getpid()}-{number}", file=made)
            except (botocore.exceptions.ClientError, botocore.exceptions.BotoCoreError):
                time.sleep(0.05)
        """;

    private const string Checker = """
        import boto3, os
        kms = boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
        rows = [line.split() for line in open("made")]
        for key, blob, alias in rows:
            assert kms.decrypt(CiphertextBlob=bytes.fromhex(blob))["Plaintext"] == key.encode()
            assert kms.describe_key(KeyId=alias)["KeyMetadata"]["KeyId"] == key
        keys = {entry["KeyId"] for page in kms.get_paginator("list_keys").paginate() for entry in page["Keys"]}
        for page in kms.get_paginator("list_aliases").paginate():
            assert all(alias.get("TargetKeyId") in keys | {None} for alias in page["Aliases"])
        for key in keys:
            assert kms.decrypt(CiphertextBlob=kms.encrypt(KeyId=key, Plaintext=b"x")["CiphertextBlob"])["Plaintext"] == b"x"
        print(len(rows), "keys are whole")
        """;

    private const string Script = """
        strongroom=$REPOSITORY/strongroom
        "$strongroom" quickstart --dir "$PWD/d" >/dev/null 2>&1
        . d/env
        trap '"$strongroom" stop --dir "$PWD/d" >/dev/null 2>&1' EXIT
        touch made
        /usr/bin/python3 maker.py & maker=$!
        made_more_than() {
            local wanted=$(($(wc -l <made) + $1))
            for _ in $(seq 1800); do [ "$(wc -l <made)" -gt $wanted ] && return; sleep 0.1; done
            echo "the KMS makes no keys" >&2; kill $maker; exit 1
        }
        for round in 1 2 3 4 5; do
            made_more_than $round
            sleep 0.$((RANDOM % 10))
            kill -KILL $(pgrep -f "strongroom serve --dir $PWD/d\$")
            "$strongroom" up --dir "$PWD/d" >/dev/null 2>&1
        done
        # `up` may return before the KMS serves.
        made_more_than 1
        touch enough
        wait $maker
        /usr/bin/python3 checker.py
        "$strongroom" trail verify
        # An orderly stop signs the last calls before the HSM ends.
        /usr/bin/python3 checker.py >/dev/null
        "$strongroom" stop >/dev/null
        "$strongroom" trail verify --json >verdict || true
        grep -Eq '"unsigned_calls": ?0' verdict || { cat verdict >&2; exit 1; }

        """;

    private readonly Scratch _scratch = new();

    [Fact]
    public void Killed_KMS_loses_no_key_and_leaves_no_incomplete_key()
    {
        _scratch.Write("maker.py", Maker);
        _scratch.Write("checker.py", Checker);
        var environment = new Dictionary<string, string>
        {
            ["REPOSITORY"] = Programs.Repository,
            ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin",
            ["AWS_EC2_METADATA_DISABLED"] = "true",
        };
        var output = Programs.Run("bash", ["-e", "-o", "pipefail", "-c", Script], environment, folder: _scratch.Folder).MustSucceed().Output;
        Assert.Matches(@"\n?([1-9][0-9]+) keys are whole\n", output);
    }

    public void Dispose() => _scratch.Dispose();
}

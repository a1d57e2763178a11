using System.Text.RegularExpressions;

namespace Strongroom.EndToEnd.Tests.Releases;

/// <summary>The KMS of an earlier release keeps its keys, and the keys that seal them are removed from the cluster's store.</summary>
public sealed class KmsReleaseTests
{
    private const string Script = """
        . "$DIR/env"
        no_proxy=${AWS_ENDPOINT_URL#https://}
        export https_proxy=http://127.0.0.1:1 no_proxy=${no_proxy%:*} AWS_EC2_METADATA_DISABLED=true
        cd "$DIR/made"
        /usr/bin/python3 - <<'END'
        import os
        from pathlib import Path
        import boto3

        kms = boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
        message = Path("message").read_bytes()
        assert kms.decrypt(CiphertextBlob=Path("kms.encrypted").read_bytes(), EncryptionContext={"team": "red"})["Plaintext"] == message
        Path("kms.sig").write_bytes(kms.sign(KeyId="alias/signer", Message=message, SigningAlgorithm="ECDSA_SHA_256")["Signature"])
        new = kms.encrypt(KeyId="alias/released", Plaintext=message)["CiphertextBlob"]
        assert kms.decrypt(CiphertextBlob=new)["Plaintext"] == message

        # From format 11: the default version of a managed policy lets this role decrypt because of its tag.
        if Path("token").exists():
            iam, sts = (boto3.client(api, endpoint_url=kms.meta.endpoint_url) for api in ("iam", "sts"))
            role = iam.get_role(RoleName="job")["Role"]["Arn"]
            keys = sts.assume_role_with_web_identity(RoleArn=role, RoleSessionName="job", WebIdentityToken=Path("token").read_text())["Credentials"]
            job = boto3.Session(keys["AccessKeyId"], keys["SecretAccessKey"], keys["SessionToken"]).client("kms", endpoint_url=kms.meta.endpoint_url)
            assert job.decrypt(CiphertextBlob=new)["Plaintext"] == message

        # One of its keys is to be deleted, on 2027-01-19: it is not enabled again, and gone after that day.
        states = [kms.describe_key(KeyId=key["KeyId"])["KeyMetadata"]["KeyState"] for key in kms.list_keys()["Keys"]]
        print(*[state for state in states if state != "PendingDeletion"])
        END
        openssl dgst -sha256 -verify kms.der -keyform DER -signature kms.sig message
        """;

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(9)]
    [InlineData(10)]
    [InlineData(11)]
    [InlineData(12)]
    public void Keys_of_the_earlier_release_encrypt_decrypt_and_sign(int format)
    {
        using var deployment = ReleasedDeployment.Of(format);
        var done = Programs.Run(
            "bash",
            ["-e", "-o", "pipefail", "-c", Script],
            new Dictionary<string, string> { ["DIR"] = deployment.Dir, ["PATH"] = "/usr/bin:/bin" }
        );
        Assert.Equal("Enabled Enabled Enabled\nVerified OK\n", done.MustSucceed().Output);

        if (format == 12)
        {
            var settings = deployment.Strongroom("setting", "list", "--as", "audrey", "--as-password-file", deployment.Made("audrey.password"));
            Assert.Matches(@"named-approvals +on\npassword-approvals +off", settings.MustSucceed().Output);
        }

        // The older deployment's first domain key was sealed in the store, so copies of the store contain it and a new epoch has begun. In the other deployment,
        // a new epoch begins when its key is deleted.
        if (format == 3)
        {
            string[] epochs = ["kms", "domain-key", "list", "--as-password-file", Path.Combine(deployment.Dir, "customer", "admin.password")];
            Waiting.Until(
                () => Regex.Count(deployment.Strongroom(epochs).MustSucceed().Output, @"^\W*\d+\W+(before|20\d\d-)", RegexOptions.Multiline) >= 2,
                "another epoch has begun"
            );
        }
    }
}

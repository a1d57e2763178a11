using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Storage;

/// <summary>Objects that the AWS CLI stores in Debian's Ceph with server-side encryption under a KMS key, set up by objects.md and kmip.md in docs/use-cases.</summary>
[Collection(typeof(SharedDeployment))]
public sealed class CephTests(QuickstartDeployment deployment) : IDisposable
{
    private const string Objects = """
        # The gateway of this test has no TLS.
        echo 'rgw crypt require ssl = false' >>gateway.conf
        . "$SCRIPT"
        trap ceph_stop EXIT
        radosgw-admin -n client.rgw user create --uid=tester --display-name=tester --access-key=tester --secret-key=testersecret >/dev/null 2>&1
        s3() { AWS_ACCESS_KEY_ID=tester AWS_SECRET_ACCESS_KEY=testersecret AWS_REGION=default AWS_DEFAULT_REGION=default aws --endpoint-url "http://127.0.0.1:$gateway" "$@"; }
        head -c 100000 /dev/zero | tr '\0' 'x' | sed 's/^/for our eyes only /' >report
        s3 s3 mb s3://papers
        s3 s3 cp report s3://papers/open
        s3 s3 cp report s3://papers/secret --sse aws:kms --sse-kms-key-id objects
        s3 s3api head-object --bucket papers --key secret --query ServerSideEncryption --output text
        s3 s3 cp s3://papers/secret - | cmp - report

        # The disk contains the plaintext of the unencrypted object, but not that of the encrypted one.
        sync osd/block
        echo "in the clear: $(grep --text --only-matching 'for our eyes only' osd/block | wc -l)"
        id=$(aws kms describe-key --key-id "$KMS_KEY" --query KeyMetadata.KeyId --output text)
        aws kms disable-key --key-id "$id"
        fails s3 s3 cp s3://papers/secret - >/dev/null 2>&1
        aws kms enable-key --key-id "$id"
        s3 s3 cp s3://papers/secret - | cmp - report
        echo "read again"

        """;

    private const string Backups = """
        touch gateway.conf
        . "$SCRIPT"
        trap ceph_stop EXIT
        radosgw-admin -n client.rgw user create --uid=tester --display-name=tester --access-key=tester --secret-key=testersecret >/dev/null 2>&1
        s3() { AWS_ACCESS_KEY_ID=tester AWS_SECRET_ACCESS_KEY=testersecret AWS_REGION=default AWS_DEFAULT_REGION=default aws --endpoint-url "http://127.0.0.1:$gateway" s3 "$@"; }
        s3 mb s3://hsms
        printf '[default]\naws_access_key_id = tester\naws_secret_access_key = testersecret\n' >s3-key
        . "$DIR/env"
        strongroom backup repository set s3://hsms/backups --region xx-north-1 --s3-endpoint "http://127.0.0.1:$gateway" --s3-region default --s3-credentials s3-key --region-key region.key
        strongroom backup create --region xx-north-1
        backup=$(aws cloudhsmv2 describe-backups --region xx-north-1 --query 'Backups[0].BackupId' --output text)
        until s3 ls s3://hsms/backups/ | grep "$backup.json"; do sleep 0.5; done

        # It is read again for a copy, and deleted there too.
        aws cloudhsmv2 copy-backup-to-region --region xx-north-1 --backup-id "$backup" --destination-region xx-south-1
        until aws cloudhsmv2 describe-backups --region xx-south-1 --filters states=READY | grep "$backup"; do sleep 0.5; done
        copy=$(aws cloudhsmv2 describe-backups --region xx-south-1 --query 'Backups[0].BackupId' --output text)
        s3 cp "s3://hsms/backups/$backup.backup" - | cmp - "$DIR/regions/xx-south-1/backups/$copy.backup"
        fails strongroom backup repository set s3://nobodys --region xx-north-1 --s3-endpoint "http://127.0.0.1:$gateway" --s3-region default --s3-credentials s3-key --region-key region.key
        echo "in S3"

        """;

    private readonly Scratch _scratch = new();

    // Its packages and its start take a minute and a half.
    [Theory(Explicit = true)]
    [InlineData("objects.md", "alias/objects", "GenerateDataKey")]
    [InlineData("kmip.md", "alias/kmip", "KmipGet")]
    public void Objects_are_ciphertext_on_the_disk_and_are_read_only_while_the_KMS_key_is_enabled(string page, string key, string call)
    {
        var manual = string.Concat(ManualPage.Examples($"use-cases/{page}", "Ceph").Select(example => example.Text));
        var environment = new Dictionary<string, string>
        {
            ["DIR"] = deployment.Dir,
            ["KMS_KEY"] = key,
            ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin",
            ["SCRIPT"] = Path.Combine(Programs.Repository, "examples/custom-key-store/ceph.sh"),
            ["AWS_EC2_METADATA_DISABLED"] = "true",
        };
        var output = Programs
            .Run("bash", ["-e", "-o", "pipefail", "-c", ". \"$DIR/env\"\n" + ShellFunctions.Fails + manual + Objects], environment, folder: _scratch.Folder)
            .MustSucceed()
            .Output;
        Assert.Contains("aws:kms\n", output, StringComparison.Ordinal);
        Assert.EndsWith("in the clear: 1\nread again\n", output, StringComparison.Ordinal);
        Assert.Contains(call, deployment.Strongroom("trail", "list", "--since", "1d").MustSucceed().Output, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public void Backups_of_a_region_are_stored_in_S3()
    {
        var environment = new Dictionary<string, string>
        {
            ["DIR"] = deployment.Dir,
            ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin",
            ["SCRIPT"] = Path.Combine(Programs.Repository, "examples/custom-key-store/ceph.sh"),
            ["AWS_EC2_METADATA_DISABLED"] = "true",
        };
        var run = Programs.Run("bash", ["-e", "-o", "pipefail", "-c", ShellFunctions.Fails + Backups], environment, folder: _scratch.Folder).MustSucceed();
        Assert.EndsWith("in S3\n", run.Output, StringComparison.Ordinal);
        Assert.Contains("s3://nobodys", run.Errors, StringComparison.Ordinal);
    }

    public void Dispose() => _scratch.Dispose();
}

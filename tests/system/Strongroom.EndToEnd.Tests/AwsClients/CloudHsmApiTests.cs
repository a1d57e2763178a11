using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.AwsClients;

/// <summary>The AWS CLI makes a cluster from nothing, with the commands of docs/use/cloudhsm-api.md.</summary>
public sealed class CloudHsmApiTests : IDisposable
{
    // Requests for any other host go to a closed port of this machine.
    private const string Loopback = """
        . /srv/strongroom/env
        no_proxy=${AWS_ENDPOINT_URL#https://}
        export https_proxy=http://127.0.0.1:1 no_proxy=${no_proxy%:*} AWS_EC2_METADATA_DISABLED=true

        """;

    // The rest of the manual's example: the HSMs are deleted, and the cluster is restored from the backup made before the last deletion.
    private const string Rest = """
        signature=$(cloudhsm-cli crypto sign ecdsa --key-filter attr.label=demo attr.class=private-key --hash-function sha256 --data aGVsbG8= | sed -n 's/.*"signature": "\(.*\)".*/\1/p')
        verify() { cloudhsm-cli crypto verify ecdsa --key-filter attr.label=demo attr.class=public-key --hash-function sha256 --data aGVsbG8= --signature "$signature"; }

        aws cloudhsmv2 delete-hsm --cluster-id "$cluster" --hsm-id "$(show 'Hsms[0].HsmId')"
        await 'length(Hsms)' 1
        verify
        aws cloudhsmv2 delete-hsm --cluster-id "$cluster" --eni-ip "$(show 'Hsms[0].EniIp')"
        await 'length(Hsms)' 0
        await State ACTIVE
        aws cloudhsmv2 describe-backups --filters "clusterIds=$cluster,states=READY" --query 'Backups[0].BackupId' --output text | grep '^backup-'

        aws cloudhsmv2 create-hsm --cluster-id "$cluster" --availability-zone "${AWS_REGION}a"
        await State DEGRADED
        echo admin-password-1 >password
        strongroom store accept --dir /srv/strongroom --cluster "$cluster" --as-password-file password
        await State ACTIVE
        . /srv/strongroom/env
        verify

        aws cloudhsmv2 delete-hsm --cluster-id "$cluster" --hsm-id "$(show 'Hsms[0].HsmId')"
        await 'length(Hsms)' 0
        await State ACTIVE
        aws cloudhsmv2 delete-cluster --cluster-id "$cluster"
        await State DELETED
        """;

    private readonly TestDeployment _deployment = new();
    private readonly Scratch _scratch = new();

    [Fact]
    public void AWS_CLI_creates_a_cluster_that_signs_and_restores_it_from_its_backup()
    {
        _deployment.Strongroom("endpoint", "enable").MustSucceed();
        var manual = string.Concat(
            ManualPage.Examples("use/cloudhsm-api.md", "Create a cluster").Where(example => example.Language == "sh").Select(example => example.Text)
        );
        var script = (Loopback + ShellFunctions.Await + manual + Rest).Replace("/srv/strongroom", _deployment.Dir, StringComparison.Ordinal);
        Programs.Run("bash", ["-e", "-o", "pipefail", "-c", script], within: TimeSpan.FromMinutes(20), folder: _scratch.Folder).MustSucceed();
        Assert.Empty(_deployment.Status().GetProperty("hsms").EnumerateArray());
    }

    public void Dispose()
    {
        _deployment.Dispose();
        _scratch.Dispose();
    }
}

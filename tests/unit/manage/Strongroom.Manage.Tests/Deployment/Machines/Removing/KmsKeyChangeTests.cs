using Strongroom.Aws.Identities;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines.Removing;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Machines.Removing;

public sealed class KmsKeyChangeTests
{
    [Fact]
    public async Task Only_the_servers_of_other_machines_are_withdrawn()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var hsms = new ScriptedHsms();
        List<string> calls = [];
        hsms.Add()
            .On<ChangeKmsServerRequest, ChangeKmsServerReply>(request =>
            {
                calls.Add($"{request.Name} {request.PublicKey.Length} {request.Words[0].User}");
                return new((ulong)calls.Count);
            });
        var change = new KmsKeyChange(hsms.Layout, hsms.Cluster, hsms.Folder, new TestClock());
        WireAdminWord[] admins = [new("alice", default, default)];

        await change.RunAsync([null], admins, cancel);
        Assert.Empty(hsms.Folder.Reports);
        await change.RunAsync(["kms-b"], admins, cancel);
        Assert.Contains("run `strongroom iam session revoke` on a machine with a KMS server", Assert.Single(hsms.Folder.Reports).Text);

        var files = new KmsFiles(hsms.Layout);
        Directory.CreateDirectory(files.Folder);
        files.Write(new KmsRecord(KmsRecord.CurrentFormat, hsms.Cluster.Cluster, "kms-a"));
        Assert.Equal<ulong?>(3, await change.WithdrawAsync(["kms-c", null, "kms-a", "kms-d"], admins, cancel));
        Assert.Equal("kms-b 0 alice, kms-c 0 alice, kms-d 0 alice", string.Join(", ", calls));
    }

    // Each answer is the epoch of the metadata key, and the records that are left. The answers are 100 s apart, and the new key has the epoch 5.
    [Theory]
    [InlineData("4/0 4/0 6/0", true)]
    [InlineData("5/4 5/3 5/2 5/1 5/0", true)]
    [InlineData("5/3 5/3 5/3", false)]
    public async Task Sessions_end_only_after_all_records_have_the_new_key(string answers, bool succeeds)
    {
        await using var hsms = new ScriptedHsms();
        hsms.Add().On<ChangeKmsServerRequest, ChangeKmsServerReply>(_ => new(5));
        var left = new Queue<string>(answers.Split(' '));
        await using var kms = new ReportingKms(hsms.Layout, () =>
        {
            var answer = left.TryDequeue(out var next) ? next : "9/0";
            return ReportingKms.Empty with { Rotation = new((ulong)(answer[0] - '0'), answer[2] - '0') };
        });
        var clock = new TestClock();

        var change = new KmsKeyChange(hsms.Layout, hsms.Cluster, hsms.Folder, clock);
        var running = change.RunAsync(["kms-b"], [new("alice", default, default)], TestContext.Current.CancellationToken);
        while (await Task.WhenAny(running, clock.NextWaitAsync()) != running)
        {
            clock.Advance(TimeSpan.FromSeconds(100));
        }

        var failure = await Record.ExceptionAsync(() => running);

        Assert.Empty(left);
        Assert.Equal(succeeds ? null : "The KMS has not replaced its metadata key yet", failure?.Message.Split('.')[0]);
        Assert.Equal(succeeds, new EndpointFiles(hsms.Layout).Records.ReadNewest().Find(SessionKey.Kind, SessionKey.Current) is { EndedOthers: true });
        Assert.Equal(succeeds ? "the KMS has a new metadata key and a new key for temporary credentials" : "", hsms.Printed);
    }
}

using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Files;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Quorum;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Tests.SharedRecords;

/// <summary>The administrator of one host tries to make the other machines act.</summary>
public sealed class JobRulesTests : IAsyncLifetime
{
    private const string Shares = """{'share_set':'{\'id\':\'ab12\',\'threshold\':2,\'holders\':[{\'name\':\'ana\'},{\'name\':\'ben\'}]}'}""";
    private const string Repository = "{'region':'one','store':{'store':'s3://new','s3_secret':'hidden'}}";

    private QuorumWorld _world = null!;

    private ApprovalRequests Requests => _world.Module.Approvals;

    public async ValueTask InitializeAsync() => _world = await QuorumWorld.StartAsync();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Theory]
    [InlineData(JobNames.Shares, Shares, "set ab12 (2 of 2), held by ana, ben", "ben", "eve")]
    [InlineData(JobNames.Certificates, "{'hsms':['hsm-a'],'with_cluster':false}", "certificates of hsm-a, with the same keys", "false", "true")]
    [InlineData(JobNames.Repository, Repository, "store \"s3://new\", s3_secret SHA-256:", "hidden", "other")]
    [InlineData(JobNames.Receiver, "{'name':'siem','to':'a:1','calls':false}", "audit logs to the receiver \"siem\" at \"a:1\"", "false", "true")]
    public async Task Job_needs_an_approval_that_names_its_arguments_even_without_a_quorum(
        string name,
        string arguments,
        string shown,
        string part,
        string otherPart
    )
    {
        Assert.NotNull(await WriteAsync(Job(name, arguments)));
        Assert.Contains(shown, Assert.Single(Requests.Waiting).Operations, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", Assert.Single(Requests.Waiting).Operations, StringComparison.Ordinal);
        await ApproveAsync("admin");

        Assert.NotNull(await WriteAsync(Job(name, arguments.Replace(part, otherPart, StringComparison.Ordinal))));
        Assert.Null(await WriteAsync(Job(name, arguments)));
        Assert.True(await IsPermittedAsync(Job(name, arguments)));
        Assert.False(await IsPermittedAsync(Job(name, arguments.Replace(part, otherPart, StringComparison.Ordinal))));

        // After a cancellation, the approval is used up.
        Assert.Null(await WriteAsync(new($"jobs/{name}", default)));
        Assert.False(await IsPermittedAsync(Job(name, arguments)));
        Assert.NotNull(await WriteAsync(Job(name, arguments)));
    }

    [Fact]
    public async Task Job_needs_the_whole_quorum_and_a_restart_needs_nobody()
    {
        await _world.TurnOnAsync();
        Assert.Null(await WriteAsync(Job(JobNames.Restart, "{}")));
        Assert.NotNull(await WriteAsync(Job("unknown", "{}")));
        Assert.NotNull(await WriteAsync(Record("jobs/upgrade", "null")));
        Assert.NotNull(await WriteAsync(Job(JobNames.Shares, Shares)));
        await ApproveAsync("admin");
        Assert.NotNull(await WriteAsync(Job(JobNames.Shares, Shares)));
        await ApproveAsync("admin2");
        Assert.Null(await WriteAsync(Job(JobNames.Shares, Shares)));
    }

    [Fact]
    public async Task Job_that_an_earlier_release_has_stored_permits_nothing()
    {
        SharedRecord job = Job(JobNames.Shares, Shares);
        await _world.Hsm.WriteElsewhereAsync(Change.Put(SharedRecord.Prefix + job.Name, job.Write()));

        Assert.False(await IsPermittedAsync(job));
        Assert.Equal(job.Content, _world.Module.SharedRecords.Find(job.Name));
    }

    [Fact]
    public async Task Share_holders_agree_to_one_job()
    {
        await OpenAsync();
        Assert.True((await _world.Module.Jobs.RecordConsentAsync("old", "new", TestHsm.Cancel)).IsOk);
        Assert.True(_world.Module.Jobs.HaveHoldersAgreed("old", "new"));
        Assert.False(_world.Module.Jobs.HaveHoldersAgreed("other", "new") || _world.Module.Jobs.HaveHoldersAgreed("old", "other"));

        Assert.Null(await WriteAsync(new($"jobs/{JobNames.Shares}", default)));
        await OpenAsync();
        Assert.False(_world.Module.Jobs.HaveHoldersAgreed("old", "new"));

        async Task OpenAsync()
        {
            await WriteAsync(Job(JobNames.Shares, Shares));
            await ApproveAsync("admin");
            Assert.Null(await WriteAsync(Job(JobNames.Shares, Shares)));
        }
    }

    [Fact]
    public async Task Hsm_reports_only_its_own_part()
    {
        Assert.Null(await WriteAsync(Record($"job-parts/upgrade/{TestHsm.HsmName}", "{}")));
        Assert.NotNull(await WriteAsync(Record("job-parts/upgrade/hsm-otherothero", "{}")));
        Assert.NotNull(await WriteAsync(Record($"job-parts/upgrade/hsm-otherothero/{TestHsm.HsmName}x", "{}")));
        Assert.NotNull(await WriteAsync(Record("hsm-identities/hsm-otherothero", "{}")));
    }

    [Theory]
    [InlineData("{'key':'k','store':{'store':'s3://new','s3_secret':'hidden'}}", true)]
    [InlineData("{'key':'other','store':{'store':'s3://new','s3_secret':'hidden'}}", false)]
    [InlineData("{'key':'k','store':{'store':'s3://other','s3_secret':'hidden'}}", false)]
    public async Task Approved_job_permits_only_its_own_repository(string value, bool isPermitted)
    {
        Assert.Null(await WriteAsync(Setting("{'key':'k','store':{'store':'/old'}}")));
        await _world.TurnOnAsync();
        await WriteAsync(Job(JobNames.Repository, Repository));
        await ApproveAsync("admin", "admin2");
        Assert.Null(await WriteAsync(Job(JobNames.Repository, Repository)));

        Assert.Equal(isPermitted, await WriteAsync(Setting(value)) is null);

        static SharedRecord Setting(string json) => Record("shared-settings/regions/one", new JsonObject { ["json"] = json.Replace('\'', '"') }.ToJsonString());
    }

    private static SharedRecord Record(string name, string content) => new(name, Encoding.UTF8.GetBytes(content));

    private static SharedRecord Job(string name, string arguments) =>
        Record(
            $"jobs/{name}",
            new JsonObject
            {
                ["name"] = name,
                ["id"] = "1",
                ["arguments"] = arguments.Replace('\'', '"'),
            }.ToJsonString()
        );

    private async Task<bool> IsPermittedAsync(SharedRecord job) =>
        (await _world.Module.Jobs.PermitAsync(job.Name["jobs/".Length..], job.Content, TestHsm.Cancel)).IsOk;

    private async Task<Cause?> WriteAsync(SharedRecord record) =>
        (await _world.Module.SharedRecords.WriteAsync(_world.Module.SharedRecords.Read().Version, record, TestHsm.Cancel)).Cause;

    private async Task ApproveAsync(params string[] admins)
    {
        RequestInfo request = Assert.Single(Requests.Waiting);
        byte[] digest = OperationTexts.Digest(TestHsm.ClusterName, request.Id, request.Expires, request.Operations);
        foreach (string admin in admins)
        {
            Assert.Null((await Requests.ApproveAsync(request.Id, admin, _world.Signer(admin).Sign(digest), "", TestHsm.Cancel)).Cause);
        }
    }
}

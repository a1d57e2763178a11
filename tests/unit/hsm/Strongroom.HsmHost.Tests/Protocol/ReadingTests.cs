using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>PermitReading, by which a machine's servers learn whether they may send the logs to another computer.</summary>
[SystemTest(Needs.Processes)]
public sealed class ReadingTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_the_signed_question_of_a_present_admin_or_auditor_is_permitted()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        await using var admin = await cluster.AdminAsync(cluster.Nodes[0]);
        await using var user = await cluster.UserAsync(cluster.Nodes[0]);
        await admin.CreateUserAsync("audrey", Role.Auditor, TestCluster.AdminPassword, Cancel);
        await using var auditor = cluster.Client(cluster.Nodes[0]);
        await auditor.LoginAsync(UserType.So, "audrey", TestCluster.AdminPassword, Cancel);
        var (ofAuditor, ofUser) = (auditor.SignReading("question"), user.SignReading("question"));
        await using var control = cluster.Nodes[1].Control();

        Assert.Equal("", await CauseAsync(ofAuditor));
        Assert.Equal("", await CauseAsync(admin.SignReading("question")));
        PermitReadingRequest[] refused =
        [
            ofUser,
            ofUser with
            {
                Ticket = ofAuditor.Ticket,
            },
            ofAuditor with
            {
                Question = "another question",
            },
            ofAuditor with
            {
                Signature = auditor.SignStatement("question"u8),
            },
            ofAuditor with
            {
                Signature = default,
            },
            ofAuditor with
            {
                Instance = default,
            },
            ofAuditor with
            {
                Ticket = default,
            },
        ];
        foreach (var request in refused)
        {
            Assert.NotEqual("", await CauseAsync(request));
        }

        await admin.DeleteUserAsync("audrey", Role.Auditor, Cancel);
        Assert.Contains("deleted", await CauseAsync(ofAuditor), StringComparison.Ordinal);

        async Task<string> CauseAsync(PermitReadingRequest request) => (await control.PermitReadingAsync(request with { Answer = new byte[32] }, Cancel)).Cause;
    }
}

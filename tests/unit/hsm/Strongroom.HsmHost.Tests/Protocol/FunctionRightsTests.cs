using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Hsm.Authorization;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Checks the table <see cref="FunctionRights"/> against the protocol, the HSM's permissions and a real HSM under a quorum of two.</summary>
[SystemTest(Needs.Processes)]
public sealed class FunctionRightsTests
{
    private const ulong Session = EveryFunctionTests.Session;
    private static readonly WireAdminWord[] One = [new("admin", TestCluster.AdminPassword, null)];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public void Every_function_names_its_quorum_service_or_the_reason_why_it_needs_none()
    {
        Assert.Equal(Enum.GetValues<Function>().Order(), FunctionRights.All.SelectMany(row => row.Functions).Order());
        Assert.All(FunctionRights.All.Where(row => row.Permission is not null), row => Assert.Equal(row.Service, Permissions.ServiceOf(row.Permission!.Value)));
    }

    [Fact]
    public void Every_function_that_needs_approvals_has_an_event() =>
        Assert.All(FunctionRights.All.Where(row => row.Reason is null).SelectMany(row => row.Functions), function =>
            Assert.NotEmpty(FunctionRights.EventsOf(function))
        );

    [Fact]
    public void Manual_has_the_table()
    {
        const string Heading = "| functions and their events | permission | approvals |\n|---|---|---|\n";
        var page = Path.Combine(Repository.Folder, "docs/reference/functions.md");
        var rows =
            from row in FunctionRights.All
            let functions = string.Join(", ", row.Functions.Select(WithEvents))
            let approvals = row.Reason is null ? $"**{row.Service}**" : $"none: {row.Reason}"
            select $"| {functions} | {row.Permission} | {approvals} |\n";
        var wanted = File.ReadAllText(page).Split(Heading)[0] + Heading + string.Concat(rows);
        if (Environment.GetEnvironmentVariable("STRONGROOM_WRITE_MANUAL") is not null)
        {
            File.WriteAllText(page, wanted);
        }

        Assert.True(wanted == File.ReadAllText(page), $"{page} is outdated. Run this test with STRONGROOM_WRITE_MANUAL=1");

        static string WithEvents(Function function)
        {
            var events = FunctionRights.EventsOf(function);
            return events.Length == 0 ? $"`{function}`" : $"`{function}` ({string.Join(", ", events)})";
        }
    }

    [Fact]
    public async Task One_admin_is_refused_exactly_the_functions_that_name_a_quorum_service()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        using var clients = new ClientAuthority("clients");
        await using var owner = await cluster.UserAsync(cluster.Nodes[0]);
        await using var session = await owner.OpenSessionAsync(readWrite: true, Cancel);
        var key = await session.GenerateKeyAsync(new(0x1080, 0), [new(0x161, BitConverter.GetBytes(32UL)), new(0x1, new byte[] { 1 })], Cancel);
        var deleted = await session.GenerateKeyAsync(new(0x1080, 0), [new(0x161, BitConverter.GetBytes(32UL)), new(0x1, new byte[] { 1 })], Cancel);
        ReceiveReplicaRequest replica;
        await using (var admin = await cluster.AdminAsync(cluster.Nodes[0]))
        {
            var sent = await admin.CallAsync<SendReplicaRequest, SendReplicaReply>(new(deleted, 0, ""), Cancel);
            replica = new(sent.Path, sent.Content.ToArray());
            await session.DestroyObjectAsync(deleted, Cancel);
            await admin.RegisterTrustAnchorAsync(clients.Pem, Cancel);
            await admin.EnrolKmsServerAsync("kms-test", HsmClient.PublicKeyOf(new byte[32]), Cancel);
        }

        await RequireTwoAdminsAsync(cluster);
        var asked = await AskOverTlsAsync(cluster, key, replica);
        cluster.ClientCertificate = clients.Issue();
        await using (var admin = await cluster.AdminAsync(cluster.Nodes[0]))
        {
            asked[Function.SetMtlsEnforcement] = await NeedsApprovalsAsync(() => admin.SetMtlsEnforcementAsync(true, Cancel));
        }

        foreach (var (function, ask) in await ControlCallsAsync(cluster, clients))
        {
            asked[function] = await NeedsApprovalsAsync(ask);
        }

        // AcceptanceTests has the quorum of the two acceptances, which need a store that was rolled back.
        var approved = FunctionRights
            .All.Where(row => row.Reason is null)
            .SelectMany(row => row.Functions)
            .Except([Function.AcceptStore, Function.AcceptStoreAndWaive]);
        Assert.Equal(approved.Order(), asked.Where(one => one.Value).Select(one => one.Key).Order());
    }

    internal static async Task RequireTwoAdminsAsync(TestCluster cluster)
    {
        await using var admin = await cluster.AdminAsync(cluster.Nodes[0]);
        await admin.ChangeSettingsAsync([new WireSetting("auto-join", "off")], Cancel);
        await admin.CreateUserAsync("second", Role.Admin, TestCluster.AdminPassword, Cancel);
        await using var second = cluster.Client(cluster.Nodes[0]);
        await second.LoginAsync(UserType.So, "second", TestCluster.AdminPassword, Cancel);
        using var ofAdmin = await RegisterKeyAsync(admin);
        using var ofSecond = await RegisterKeyAsync(second);
        await admin.SetQuorumValueAsync(QuorumService.Quorum, 2, Cancel);
        foreach (var service in new[] { QuorumService.User, QuorumService.Cluster })
        {
            var token = await admin.GenerateQuorumTokenAsync(QuorumService.Quorum, null, Cancel);
            await admin.ApproveQuorumTokenAsync(
                token,
                [new("admin", (ulong)Role.Admin, Sign(ofAdmin, token)), new("second", (ulong)Role.Admin, Sign(ofSecond, token))],
                Cancel
            );
            await admin.SetQuorumValueAsync(service, 2, Cancel);
        }
    }

    private static async Task<ECDsa> RegisterKeyAsync(HsmClient approver)
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var challenge = await approver.BeginQuorumRegistrationAsync(Cancel);
        await approver.RegisterQuorumKeyAsync(key.ExportSubjectPublicKeyInfo(), challenge, Sign(key, challenge), Cancel);
        return key;
    }

    private static byte[] Sign(ECDsa key, ReadOnlyMemory<byte> data) =>
        key.SignData(data.Span, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);

    // Returns for each function whether the HSM has asked for approvals.
    private static async Task<Dictionary<Function, bool>> AskOverTlsAsync(TestCluster cluster, ulong key, ReceiveReplicaRequest replica)
    {
        using var hsm = await RawConnection.AttachedAsync(cluster.Nodes[0].EndPoint);
        var (id, asked) = (1UL << 40, new Dictionary<Function, bool>());
        await hsm.SendAsync<OpenSessionRequest, OpenSessionReply>(++id, new(Session));
        Assert.Equal(0UL, (await hsm.ReceiveAsync()).Rv);
        await hsm.SendAsync<LoginRequest, LoginReply>(++id, new((ulong)UserType.So, "admin:adminpassword"u8.ToArray()));
        Assert.Equal(0UL, (await hsm.ReceiveAsync()).Rv);

        using var others = new ClientAuthority("others");
        using var ofThird = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await using var third = cluster.Client(cluster.Nodes[0]);
        var proof = ofThird.SignHash(OperationTexts.DigestOfNewAdmin(TestCluster.Id, "third"), DSASignatureFormat.Rfc3279DerSequence);
        var newAdmin = (
            await third.CallAsync<PrepareAdminRequest, PrepareAdminReply>(
                new("third", TestCluster.AdminPassword, ofThird.ExportSubjectPublicKeyInfo(), proof),
                Cancel
            )
        ).Encrypted.ToArray();

        // The HSM refuses the arguments that EveryFunctionTests has for these functions before it looks at approvals.
        (Function, Func<Task>)[] valid =
        [
            (Function.SetAttributes, () => hsm.SendAsync<SetAttributesRequest, SetAttributesReply>(++id, new(Session, key, [new(0x86, new byte[] { 1 })]))),
            (Function.SetPin, () =>
                hsm.SendAsync<SetPinRequest, SetPinReply>(++id, new(Session, "admin:adminpassword"u8.ToArray(), "admin:another-one"u8.ToArray()))
            ),
            (Function.ChangeMfa, () => hsm.SendAsync<ChangeMfaRequest, ChangeMfaReply>(++id, new("second", (ulong)Role.Admin, false))),
            (Function.ZeroizeAsAdmin, () => hsm.SendAsync<ZeroizeAsAdminRequest, ZeroizeAsAdminReply>(++id, new(cluster.Nodes[0].Hsm))),
            (Function.ReceiveReplica, () => hsm.SendAsync<ReceiveReplicaRequest, ReceiveReplicaReply>(++id, replica)),
            (Function.CreateAdmin, () => hsm.SendAsync<CreateAdminRequest, CreateAdminReply>(++id, new("third", newAdmin))),
            (Function.RegisterTrustAnchor, () => hsm.SendAsync<RegisterTrustAnchorRequest, RegisterTrustAnchorReply>(++id, new(others.Pem))),
            (Function.DeregisterTrustAnchor, () => hsm.SendAsync<DeregisterTrustAnchorRequest, DeregisterTrustAnchorReply>(++id, new(1))),
            (Function.EndLogins, () => hsm.SendAsync<EndLoginsRequest, EndLoginsReply>(++id, new())),
        ];
        foreach (var (function, ask) in valid.Concat(EveryFunctionTests.Table.Select(row => (row.Function, (Func<Task>)(() => row.AskAsync(hsm, key, ++id))))))
        {
            await ask();
            var cause = (await hsm.ReceiveAsync()).Rv == 0 ? "" : hsm.Reader.Cause();
            var isAsked = AsksForApprovals(cause);
            asked[function] = asked.GetValueOrDefault(function) || isAsked;
        }

        return asked;
    }

    private static async Task<Dictionary<Function, Func<Task>>> ControlCallsAsync(TestCluster cluster, ClientAuthority clients)
    {
        var (member, other, blank) = (cluster.Nodes[0], cluster.Nodes[1], await cluster.MakeAsync());
        await using var joining = blank.Control();
        var (application, own) = (await joining.RequestMembershipAsync(TestCluster.Id, Cancel), await joining.GetCertificatesAsync(Cancel));
        var (owner, manufacturer) = (cluster.Owner.Pem, cluster.Manufacturer.Pem);
        var certificate = cluster.Customer.Sign(await File.ReadAllTextAsync(Path.Combine(member.State, "cluster.csr"), Cancel));
        return new()
        {
            [Function.AdmitHsm] = At(hsm => hsm.AdmitHsmAsync(application, owner, manufacturer, One, Cancel)),
            [Function.AdmitRemoteHsm] = At(hsm =>
                hsm.AdmitRemoteHsmAsync(application, own.OwnerHardwareCertificate, own.ManufacturerHardwareCertificate, owner, manufacturer, One, Cancel)
            ),
            [Function.ReleaseHsm] = At(hsm => hsm.ReleaseHsmAsync(other.Hsm, One, Cancel)),
            [Function.WithdrawHsm] = At(hsm => hsm.WithdrawHsmAsync(other.Hsm, null, One, Cancel)),
            [Function.ApproveRepair] = At(hsm => hsm.ApproveRepairAsync("a repair", One, Cancel)),
            [Function.ChangeKmsServer] = At(hsm => hsm.ChangeKmsServerAsync("kms-test", default, One, Cancel)),
            [Function.RenewCertificate] = At(hsm => hsm.RenewCertificateAsync(certificate, cluster.Customer.Pem, [.. One, .. One], Cancel)),
            [Function.RenewTrustAnchor] = At(hsm => hsm.RenewTrustAnchorAsync(clients.Pem, 1, One, Cancel)),
        };

        Func<Task> At(Func<ControlClient, Task> ask) =>
            async () =>
            {
                await using var control = member.Control();
                await ask(control);
            };
    }

    private static async Task<bool> NeedsApprovalsAsync(Func<Task> ask) =>
        await Record.ExceptionAsync(ask) is HsmRefusedException { Cause: var cause }
        && (AsksForApprovals(cause) || cause.Contains("2 different admin", StringComparison.Ordinal));

    // This test opens more requests than can wait.
    private static bool AsksForApprovals(string cause) =>
        cause.StartsWith("the cluster has too many requests", StringComparison.Ordinal)
        || cause.StartsWith("Quorum approval is required for this operation", StringComparison.Ordinal)
        || cause.StartsWith("Quorum Failed: request", StringComparison.Ordinal);
}

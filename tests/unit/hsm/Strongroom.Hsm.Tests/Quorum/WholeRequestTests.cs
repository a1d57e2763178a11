using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Strongroom.Crypto;
using Strongroom.Files;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KeyPartners;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.KmsKeys;

namespace Strongroom.Hsm.Tests.Quorum;

/// <summary>An approval is valid only for the request that the admins have seen. The fields come from protocol.json.</summary>
public sealed partial class WholeRequestTests
{
    private static readonly Dictionary<string, string[]> Protocol = JsonNode.Parse(
        File.ReadAllText(Path.Combine(Repository.Folder, "src/shared/Strongroom.Wire/protocol.json"))
    )!["functions"]!
        .AsArray()
        .ToDictionary(function => (string)function!["name"]!, function => function!["request"]!.AsArray().Select(one => (string)one!["name"]!).ToArray());

    public static TheoryData<string> Functions => [.. Rows.Keys];

    [Theory]
    [MemberData(nameof(Functions))]
    public async Task Approval_fails_when_any_field_is_changed(string function)
    {
        Row row = Rows[function];
        await using QuorumWorld world = await StartAsync();
        var approved = new Call(world, changed: null);
        Assert.Equal(Rv.FunctionRejected, (await row.Run(approved))?.Rv);
        RequestInfo request = Assert.Single(world.Module.Approvals.Waiting);
        if (row.OperationText is not null)
        {
            Assert.Equal($"as admin {function} {row.OperationText}", request.Operations);
        }

        await ApproveAsync(world, request);

        Assert.Equal(Protocol[function].Except(Unsigned.Keys).Order(), approved.Fields.Order());
        foreach (string name in approved.Fields)
        {
            Assert.Equal((name, Rv.FunctionRejected), (name, (await row.Run(new(world, name)))?.Rv));
        }

        Assert.Null(await row.Run(approved));
    }

    [Fact]
    public void Each_request_that_admins_can_approve_has_a_row()
    {
        IEnumerable<string> withCredentials = Protocol.Where(function => function.Value.Contains("words")).Select(function => function.Key);
        Assert.Empty(Enum.GetNames<ApprovedOperation>().Concat(withCredentials).Except(Rows.Keys).Except(TestedElsewhere.Keys));
        Assert.All(TestedElsewhere, function => Assert.Equal(function.Value, string.Join(' ', Protocol[function.Key])));

        IEnumerable<string> callers =
            from file in Directory.EnumerateFiles(Path.Combine(Repository.Folder, "src/hsm"), "*.cs", SearchOption.AllDirectories)
            from match in AsksForApproval().Matches(File.ReadAllText(file))
            select Path.GetFileNameWithoutExtension(file);
        Assert.Equal(Callers.Order(), callers.Order());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Token_permits_another_key_only_if_it_names_none(bool namesKey)
    {
        await using QuorumWorld world = await StartAsync();
        string name = new('a', 64);
        var operation = new NamedOperation(ApprovedOperation.EnrolKmsServer, name, Role.None) { Key = namesKey ? Key(1) : null };
        ReadOnlyMemory<byte> token = world.Module.Quorum.GenerateToken(world.Admin.Caller, operation).Value;
        Assert.Null(world.Show(world.Admin, token, world.Signature("admin2", token), world.Signature("admin3", token)));

        Assert.Equal(namesKey, token.Span.IndexOf(TestHsm.Bytes(Hex(1))) >= 0);
        Assert.Equal(!namesKey, (await world.Module.KmsServers.EnrolAsync(world.Admin.Caller, new(name, Key(2)), Cancel)).IsOk);
        Assert.Equal(namesKey, (await world.Module.KmsServers.EnrolAsync(world.Admin.Caller, new(name, Key(1)), Cancel)).IsOk);
    }

    [Theory]
    [InlineData("EnrolKmsServer")]
    [InlineData("RotateKmsKey")]
    [InlineData("EnrolKeyPartner")]
    public async Task Stored_request_that_names_no_key_permits_nothing(string function)
    {
        Row row = Rows[function];
        await using QuorumWorld world = await StartAsync();
        await world.Module.Approvals.OpenAsync($"as admin {function} {row.OperationText!.Split(" with the key ")[0]}", "", QuorumService.Cluster, Cancel);
        await ApproveAsync(world, Assert.Single(world.Module.Approvals.Waiting));

        Assert.Equal(Rv.FunctionRejected, (await row.Run(new(world, changed: null)))?.Rv);
    }

    [Fact]
    public async Task Shortened_text_opens_no_request()
    {
        await using QuorumWorld world = await StartAsync();
        string statement = OperationTexts.Shorten(new string('a', 5000), 4096);

        Cause? refusal = (await world.Module.KmsServers.ApproveRepairAsync(statement, ByRequest, Cancel)).Cause;

        Assert.Contains("too long for a request", refusal?.Text, StringComparison.Ordinal);
        Assert.Empty(world.Module.Approvals.Waiting);
    }

    [Theory]
    [InlineData("a", 4097)]
    [InlineData("a", OperationTexts.MaxLength)]
    [InlineData("a\u00e4\U0001F511", 3000)]
    public async Task Long_operation_is_shown_whole_and_needs_the_approval_of_each_part(string piece, int count)
    {
        await using QuorumWorld world = await StartAsync();
        string operationText = string.Concat(Enumerable.Repeat(piece, count));
        Assert.False(await TakesAsync(operationText));
        RequestInfo[] parts = [.. world.Module.Approvals.Waiting];
        Assert.Equal(operationText, string.Concat(parts.Select(part => part.Operations.Split(": ", 2)[1])));

        foreach (RequestInfo part in parts)
        {
            Assert.InRange(TestHsm.Bytes(part.Operations).Length, 1, 4096);
            Assert.False(await TakesAsync(operationText));
            await ApproveAsync(world, part);
        }

        Assert.False(await TakesAsync(operationText + "b"));
        Assert.True(await TakesAsync(operationText));
        Assert.False(await TakesAsync(operationText));

        async Task<bool> TakesAsync(string text) => (await world.Module.Approvals.TakeAsync(text, QuorumService.Cluster, Cancel)).IsOk;
    }

    [Fact]
    public async Task Parts_are_opened_named_and_rejected_together()
    {
        await using QuorumWorld world = await StartAsync();
        ApprovalRequests requests = world.Module.Approvals;
        string refusal = (await TakeAsync('a')).Cause!.Text;
        RequestInfo[] parts = [.. requests.Waiting];
        Assert.All(parts, part => Assert.Contains(OperationTexts.Code(part.Operations), refusal, StringComparison.Ordinal));

        await TakeAsync('b');
        Assert.Equal(Rv.DeviceMemory, (await TakeAsync('c')).Rv);
        Assert.Equal(2 * parts.Length, requests.Waiting.Count());

        byte[] signature = world.Signer("admin2").Sign(OperationTexts.DigestOfRejection(TestHsm.ClusterName, parts[1].Id));
        Assert.Null((await requests.RejectAsync(parts[1].Id, "admin2", signature, Cancel)).Cause);
        Assert.Equal(new string('b', parts.Length), string.Concat(requests.Waiting.Select(request => request.Operations[^1])));

        ValueTask<Outcome> TakeAsync(char letter) => requests.TakeAsync(new string(letter, 40_000), QuorumService.Cluster, Cancel);
    }

    private static async Task ApproveAsync(QuorumWorld world, RequestInfo request)
    {
        foreach (string admin in (string[])["admin2", "admin3"])
        {
            byte[] signature = world.Signer(admin).Sign(OperationTexts.Digest(TestHsm.ClusterName, request.Id, request.Expires, request.Operations));
            Assert.Null((await world.Module.Approvals.ApproveAsync(request.Id, admin, signature, "", Cancel)).Cause);
        }
    }

    private static async Task<QuorumWorld> StartAsync()
    {
        QuorumWorld world = await QuorumWorld.StartAsync();
        Assert.Null((await world.Module.KmsServers.EnrolAsync(world.Admin.Caller, new("kms", world.Bob.Key), Cancel)).Cause);
        world.Module.Logins.Logout(world.Bob.Caller);
        Assert.Null((await world.Module.KeyPartners.EnrolAsync(world.Admin.Caller, "rome", Address(3), Cancel)).Cause);
        Assert.Null((await world.Module.Cluster.ChangeSettingsAsync(world.Admin.Caller, [("approve-rights", "on")], Cancel)).Cause);
        foreach (string hsm in (string[])["hsm-b", "hsm-c"])
        {
            Assert.Null((await world.Module.Membership.AdmitAsync(Member(hsm), [new("admin", TestHsm.Bytes(TestHsm.AdminPassword), default)], Cancel)).Cause);
        }

        await world.TurnOnAsync();
        return world;
    }

    private static Member Member(string hsm) => KmsHsm.Member(hsm);

    private static SharedRecord TrailDays(int days) => new("shared-settings/kms/trail_days", TestHsm.Bytes($$"""{"json":"{{days}}"}"""));

    private static byte[] Seed(byte number) => [number, .. new byte[31]];

    private static InstanceKey Key(byte number)
    {
        byte[] key = new byte[Ed25519.KeySize];
        Ed25519.DerivePublicKey(Seed(number), key);
        return new(key);
    }

    private static string Hex(byte number) => Convert.ToHexStringLower(Key(number).ToArray());

    private static byte[] Address(byte number)
    {
        ECPoint point = PublicPoint();
        byte[] content = new KeyAddress(Key(number).ToArray(), (byte[])[4, .. point.X!, .. point.Y!], DateTimeOffset.UnixEpoch, default).Write();
        byte[] signature = new byte[Ed25519.SignatureSize];
        Ed25519.Sign(Seed(number), [.. "strongroom key address v1\0"u8, .. content], signature);
        return [.. signature, .. content];

        static ECPoint PublicPoint()
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
            return key.ExportParameters(includePrivateParameters: false).Q;
        }
    }

    [GeneratedRegex(@"(?<!Forks)\.ProveAsync\(|\.AdmitOrRequestAsync\(|(equests|pprovals)\.(TakeAsync|Permit|PermitOrOpenAsync)\(")]
    private static partial Regex AsksForApproval();

    /// <param name="OperationText">The role and target with which the client opens the request. Null if the HSM opens it.</param>
    private sealed record Row(string? OperationText, Func<Call, Task<Cause?>> Run);

    private sealed class Call(QuorumWorld world, string? changed)
    {
        public HashSet<string> Fields { get; } = [];

        public QuorumWorld World => world;

        public Module Hsm => world.Module;

        public CallingInstance Admin => world.Admin.Caller;

        public T Field<T>(string name, T approved, T other)
        {
            Fields.Add(name);
            return name == changed ? other : approved;
        }
    }
}

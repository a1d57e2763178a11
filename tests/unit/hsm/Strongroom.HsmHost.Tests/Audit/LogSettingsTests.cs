using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.Audit;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Audit;

/// <summary>The documented effects of the audit log's settings, tested on the real HSM.</summary>
[SystemTest(Needs.Processes)]
public sealed class LogSettingsTests(TestHsm hsm) : IClassFixture<TestHsm>
{
    private const ulong DeviceMemory = 0x31;
    private static readonly WireMechanism Sha256 = new(0x250, 0, null, null, null, null, null, null, null);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Full_log_refuses_key_use_and_records_the_number_of_refusals_when_there_is_space_again()
    {
        await SetAsync(("segmentMiB", 1), ("capacityMiB", 2));
        await using var client = await UserAsync();
        await using var session = await client.OpenSessionAsync(readWrite: false, Cancel);

        // The HSM compresses finished segments meanwhile, which makes room again a few times.
        await Waiting.UntilAsync(
            async () =>
            {
                var refused = await FillAsync(client, session);
                Assert.Equal(DeviceMemory, refused.Rv);
                Assert.Contains("audit log is full", refused.Cause, StringComparison.Ordinal);
                return await MetricAsync("strongroom_audit_full") == 1 && Alarms().Count() == 2;
            },
            "the log is full, and has said so"
        );
        Assert.True(await MetricAsync("strongroom_audit_refused_total") > 0);

        // An admin can still log in to make room.
        await using var admin = new HsmClient(hsm.Options);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
        Assert.NotEmpty((await admin.ListAuditAsync(Cancel)).Segments);

        await SetAsync(("segmentMiB", 1), ("capacityMiB", 20));
        await DigestAsync(client, session, 1);
        Assert.Equal(0, await MetricAsync("strongroom_audit_full"));
    }

    [Fact]
    public async Task Oldest_events_are_deleted_to_free_space_in_a_cluster_with_a_KMS()
    {
        await SetAsync(("segmentMiB", 1), ("capacityMiB", 2));
        await using var client = await UserAsync();
        await using var session = await client.OpenSessionAsync(readWrite: false, Cancel);
        Assert.Equal(DeviceMemory, (await FillAsync(client, session)).Rv);
        await using var admin = new HsmClient(hsm.Options);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
        await admin.EnrolKmsServerAsync("kms-test", HsmClient.PublicKeyOf(new byte[32]), Cancel);
        try
        {
            // Compressing segments also frees space, so the test fills the log until a segment must be deleted.
            await Waiting.UntilAsync(
                async () =>
                {
                    await TryDigestAsync(client, session);
                    return Entries().Any(e => e.Event.Operation == AuditOperation.AuditCut) && await MetricAsync("strongroom_audit_full") == 0;
                },
                "the log has made room"
            );
            await DigestAsync(client, session, 1);
        }
        finally
        {
            await admin.WithdrawKmsServerAsync("kms-test", Cancel);
        }
    }

    [Fact]
    public async Task In_durable_mode_each_reply_waits_for_an_fsync()
    {
        await SetAsync(("mode", "durable"));
        await using var client = await UserAsync();
        await using var session = await client.OpenSessionAsync(readWrite: false, Cancel);
        var before = await MetricAsync("strongroom_audit_fsyncs_total");
        for (var i = 0; i < 50; i++)
        {
            await DigestAsync(client, session, 1);
        }

        // The calls came one after the other, so no two could share an fsync.
        Assert.True(await MetricAsync("strongroom_audit_fsyncs_total") - before >= 50);
    }

    [Theory]
    [InlineData("capacityMiB", "1")]
    [InlineData("mode", "\"sometimes\"")]
    [InlineData("forward", """[{"name":"x","kind":"syslog","to":"nowhere"}]""")]
    [InlineData("forward", """[{"name":"x","kind":"otlp","to":"http://clear.example/"}]""")]
    [InlineData("forward", """[{"name":"x","kind":"otlp","to":"https://a.example/","ca":"/no/such/file"}]""")]
    public async Task Invalid_settings_are_refused_with_the_reason(string name, string value)
    {
        var (path, before) = await ReadAsync();
        try
        {
            var settings = JsonNode.Parse(before)!;
            settings["audit"]![name] = JsonNode.Parse(value);
            await File.WriteAllTextAsync(path, settings.ToJsonString(), Cancel);
            var (code, error) = await HsmProcess.DoAsync(["run", "--state", hsm.State]);
            Assert.NotEqual(0, code);
            Assert.Contains("hsm.json", error, StringComparison.Ordinal);
        }
        finally
        {
            await File.WriteAllTextAsync(path, before, Cancel);
        }
    }

    [Fact]
    public async Task Event_names_each_changed_attribute()
    {
        await SetAsync();
        await using var client = await UserAsync();
        await using var session = await client.OpenSessionAsync(readWrite: true, Cancel);
        var key = await session.GenerateKeyAsync(new(Pkcs11.Ckm.AesKeyGen, 0), [new(Pkcs11.Cka.ValueLen, BitConverter.GetBytes(32UL))], Cancel);

        await client.CallAsync<SetAttributesRequest, SetAttributesReply>(
            new(session.Id, key, [new(Pkcs11.Cka.Decrypt, new byte[] { 1 }), new(Pkcs11.Cka.Label, "secret"u8.ToArray())]),
            Cancel
        );

        Assert.Equal("CKA_DECRYPT=true CKA_LABEL", Entries().Single(e => e.Event.Operation == AuditOperation.ModifyObject).Event.Detail);
    }

    // Callers without a login can't fill the log.
    private async Task<HsmClient> UserAsync()
    {
        var (name, password) = ($"u{Guid.NewGuid():N}"[..16], "userpassword"u8.ToArray());
        var client = new HsmClient(hsm.Options);
        await client.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
        await client.CreateUserAsync(name, Wire.Role.CryptoUser, password, Cancel);
        await client.LogoutAsync(Cancel);
        await client.LoginAsync(UserType.User, name, password, Cancel);
        return client;
    }

    private List<AuditEntry> Entries() => [.. SegmentEntries.Of(Path.Combine(hsm.State, "audit"))];

    private IEnumerable<string> Alarms() =>
        Entries().Where(e => e.Event.Operation == AuditOperation.AuditAlarm).Select(e => e.Event.Detail).Where(text => text[..2] is "80" or "95").Distinct();

    private static async Task<HsmRefusedException> FillAsync(HsmClient client, HsmSession session)
    {
        while (true)
        {
            if (await TryDigestAsync(client, session) is { } refused)
            {
                return refused;
            }
        }
    }

    // Null if nothing was refused.
    private static async Task<HsmRefusedException?> TryDigestAsync(HsmClient client, HsmSession session)
    {
        try
        {
            await DigestAsync(client, session, 500);
            return null;
        }
        catch (HsmRefusedException e)
        {
            return e;
        }
    }

    private static Task<PerformReply[]> DigestAsync(HsmClient client, HsmSession session, int times) =>
        Task.WhenAll(
            Enumerable
                .Range(0, times)
                .Select(_ => client.CallAsync<PerformRequest, PerformReply>(new(session.Id, (ulong)Use.Digest, Sha256, 0, "data"u8.ToArray(), null), Cancel))
        );

    private async Task<(string Path, string Text)> ReadAsync()
    {
        var path = Path.Combine(hsm.State, "hsm.json");
        return (path, await File.ReadAllTextAsync(path, Cancel));
    }

    private async Task SetAsync(params (string Name, JsonNode Value)[] settings)
    {
        var (path, text) = await ReadAsync();
        var file = JsonNode.Parse(text)!;
        file["audit"] = new JsonObject(settings.Select(s => KeyValuePair.Create<string, JsonNode?>(s.Name, s.Value)));
        await File.WriteAllTextAsync(path, file.ToJsonString(), Cancel);
        await hsm.RestartAsync();
    }

    private async Task<long> MetricAsync(string name)
    {
        using var http = new HttpClient();
        var line = (await http.GetStringAsync(new Uri($"http://{hsm.EndPoint.Address}:9223/metrics"), Cancel))
            .Split('\n')
            .Single(l => l.StartsWith(name + " ", StringComparison.Ordinal));
        return long.Parse(line.AsSpan(line.LastIndexOf(' ') + 1), CultureInfo.InvariantCulture);
    }
}

using System.Reflection;
using System.Text.Json;
using Strongroom.Client;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Outcomes;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Every function of the protocol, called by the persons of the threat model who have no login. FunctionRightsTests has one admin.</summary>
[SystemTest(Needs.Processes)]
public sealed class PersonTests
{
    private const string Id = "00000000-0000-4000-8000-000000000000";

    private static readonly byte[] Passphrase = "the passphrase of this HSM"u8.ToArray();

    // The HSM must refuse the requests of TryAsync for all other functions of the control socket.
    private static readonly Function[] OfOperator =
    [
        Function.DescribeHsm,
        Function.GetHsmReport,
        Function.GetIdentityRequests,
        Function.GetCertificates,
        Function.Backup,
        Function.ProveBackup,
        Function.SignBackup,
        Function.CompareBackups,
        Function.CountNewKeys,
        Function.ReadSharedRecords,
        Function.WriteSharedRecord, // Only records that need no approvals. SharedRecordGuardTests tries the others.
        Function.OpenRequest,
        Function.AnchorTrail,
        Function.ListTrails,
        Function.ListDepartures,
        Function.PermitReading, // It answers why it does not permit. ReadingTests has the conditions.
        Function.Restart, // It answers why it does not restart. HandOverTests has the conditions.
        Function.SkipEpochs, // It does nothing in an HSM that serves.
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Kms_server_gets_only_the_functions_for_key_tokens_and_no_seeded_key()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        await using var owner = await cluster.UserAsync(cluster.Nodes[0]);
        await using var session = await owner.OpenSessionAsync(readWrite: true, Cancel);
        var key = await session.GenerateKeyAsync(new(0x1080, 0), [new(0x161, BitConverter.GetBytes(32UL)), RawUser.Flag(0x1, true)], Cancel);
        using var hsm = await RawConnection.AttachedAsync(cluster.Nodes[0].EndPoint);
        await using var admin = await cluster.AdminAsync(cluster.Nodes[0]);
        await admin.EnrolKmsServerAsync("kms", hsm.Key.PublicKey, Cancel);
        var id = 1UL << 40;

        Assert.Equal(Rv.Ok, await SeedAsync());
        await SetPassphraseAsync(cluster);
        Assert.Equal(Rv.ActionProhibited, await SeedAsync());

        await hsm.SendAsync<OpenSessionRequest, OpenSessionReply>(++id, new(EveryFunctionTests.Session));
        await hsm.ReceiveAsync();
        var beyondStrangers = new HashSet<Function>();
        foreach (var row in EveryFunctionTests.Table)
        {
            await row.AskAsync(hsm, key, ++id);
            if ((Rv)(await hsm.ReceiveAsync()).Rv != row.Nobody)
            {
                beyondStrangers.Add(row.Function);
            }
        }

        beyondStrangers.SymmetricExceptWith(FunctionRights.All.Where(row => row.Permission == Permission.UseKeyTokens).SelectMany(row => row.Functions));
        Assert.Empty(beyondStrangers);

        async Task<Rv> SeedAsync()
        {
            await hsm.SendAsync<FinishKeyImportRequest, FinishKeyImportReply>(
                ++id,
                new(Id, Id, default, "NONE", new byte[32], "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT")
            );
            return (Rv)(await hsm.ReceiveAsync()).Rv;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Operator_changes_no_user_setting_or_member_over_the_control_socket(bool hasPassphrase)
    {
        await using var cluster = await TestCluster.StartAsync(1);
        await FunctionRightsTests.RequireTwoAdminsAsync(cluster);
        await SetPassphraseAsync(cluster);
        await using var admin = await cluster.AdminAsync(cluster.Nodes[0]);
        var before = await DescribeAsync(admin);
        var secret = hasPassphrase ? Passphrase : "a guess of the passphrase"u8.ToArray();

        // A new root of trust comes last, because the HSM then no longer proves the backup.
        var done = new List<Function>();
        foreach (
            var function in Enum.GetValues<Function>()
                .Where(one => (ulong)one >= 200)
                .Except([Function.Erase, Function.Zeroize])
                .OrderBy(one => one == Function.SetRootOfTrust)
        )
        {
            if (await TryAsync(cluster, function, secret))
            {
                done.Add(function);
            }
        }

        Function[] ofHolder = hasPassphrase ? [Function.SetRootOfTrust, Function.InspectBackup] : [];
        Assert.True(done.ToHashSet().SetEquals([.. OfOperator, .. ofHolder]), string.Join(", ", done));
        Assert.Equal(before, await DescribeAsync(admin));
        await using var client = cluster.Client(cluster.Nodes[0]);
        await Assert.ThrowsAsync<HsmRefusedException>(() => client.LoginAsync(UserType.So, "admin", secret, Cancel));
        Assert.True(await TryAsync(cluster, Function.Erase, secret) || await TryAsync(cluster, Function.Zeroize, secret));
    }

    private static async Task SetPassphraseAsync(TestCluster cluster) => Assert.True(await TryAsync(cluster, Function.SetRootOfTrust, []));

    private static async Task<string> DescribeAsync(HsmClient admin) =>
        JsonSerializer.Serialize<object[]>([
            (await admin.CallAsync<ListUsersRequest, ListUsersReply>(new(""), Cancel)).Users.Select(user => $"{user.Name} {user.Role}"),
            await admin.ListSettingsAsync(Cancel),
            await admin.CallAsync<GetQuorumSettingsRequest, GetQuorumSettingsReply>(new(), Cancel),
            await admin.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), Cancel),
            await admin.CallAsync<ListKmsServersRequest, ListKmsServersReply>(new(), Cancel),
            await admin.CallAsync<ListTrustAnchorsRequest, ListTrustAnchorsReply>(new(), Cancel),
        ]);

    // Builds the request from its generated type, so that a new function is called too.
    private static async Task<bool> TryAsync(TestCluster cluster, Function function, byte[] secret)
    {
        var node = cluster.Nodes[0];
        Type[] types = [TypeOf("Request"), TypeOf("Reply")];
        await using var control = node.Control();
        var proof = function == Function.SignBackup ? (await control.ProveBackupAsync($"{node.State}.backup", Cancel)).Proof : default;
        var constructor = types[0].GetConstructors().SingleOrDefault();
        var request = constructor?.Invoke([.. constructor.GetParameters().Select(ValueOf)]) ?? Activator.CreateInstance(types[0]);
        var call = typeof(ControlClient).GetMethod("CallAsync", BindingFlags.NonPublic | BindingFlags.Instance)!.MakeGenericMethod(types);
        try
        {
            await (Task)call.Invoke(control, [request, Cancel, null])!;
            return true;
        }
        catch (HsmRefusedException)
        {
            return false;
        }

        Type TypeOf(string suffix) => typeof(Function).Assembly.GetType($"Strongroom.Wire.{function}{suffix}", throwOnError: true)!;

        object? ValueOf(ParameterInfo field) =>
            field.Name switch
            {
                "Passphrase" => new ReadOnlyMemory<byte>(secret),
                "NewPassphrase" => new ReadOnlyMemory<byte>(Passphrase),
                "Words" => new WireAdminWord[] { new("second", secret, null) },
                "PublicKey" => new ReadOnlyMemory<byte>(new byte[32]),
                "Proof" => proof,
                "RootOfTrust" => "passphrase",
                "Hsm" => node.Hsm,
                "Cluster" => TestCluster.Id,
                "Mode" => "NON_FIPS",
                "Path" => $"{node.State}.backup",
                "Record" => new WireSharedRecord("test", "{}"u8.ToArray()),
                "Name" or "Reason" or "Statement" => "test",
                "ShareSet" or "Tpm" or "Pcrs" or "Key" or "VariablesFile" => null,
                _ when field.ParameterType == typeof(string) => "",
                _ when field.ParameterType.IsArray => Array.CreateInstanceFromArrayType(field.ParameterType, 0),
                _ => null,
            };
    }
}

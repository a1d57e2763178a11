using Strongroom.Audit;
using Strongroom.Files;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Quorum;
using Strongroom.Hsm.Users;
using static Strongroom.Hsm.Tests.Cluster.TestHsm;

namespace Strongroom.Hsm.Tests.Audit;

#pragma warning disable CA5394 // A seed makes the search repeatable.

/// <summary>Runs the functions that change keys, users and settings with random arguments. After each, its events must explain how the records have changed.</summary>
public sealed class ExplainedChangesTests
{
    private const int Steps = 250;
    private static readonly string[] Names = ["alice", "bob", "carol", "dave", "erin"];
    private static readonly string[] Labels = ["", "orders", "two words", "schlüssel", "a \"quoted\" one", "x\", trusted=true", "line\nfeed", new('l', 300)];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Events_explain_each_change(int seed)
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync(keepsLog: true);
        var random = new Random(seed);
        (Dictionary<string, Func<ValueTask<Outcome>>> functions, HashSet<string> succeeded) = (Functions(world, random), []);
        (LoggedState logged, int read) = (LoggedState.Of(world.Module.Parts.State), (await world.Hsm.ReadLogAsync()).Length);

        for (int step = 0; step < Steps || (succeeded.Count < functions.Count && step < 4 * Steps); step++)
        {
            (string name, Func<ValueTask<Outcome>> run) = functions.ElementAt(random.Next(functions.Count));
            succeeded.UnionWith((await run()).IsOk ? [name] : []);
            AuditEntry[] entries = await world.Hsm.ReadLogAsync();
            Array.ForEach(entries[read..], logged.Follow);
            read = entries.Length;

            string[] stored = [.. LoggedState.Of(world.Module.Parts.State).Facts];
            Assert.True(
                stored.SequenceEqual(logged.Facts),
                $"after {name}, only stored: {string.Join("; ", stored.Except(logged.Facts))}. Only logged: {string.Join("; ", logged.Facts.Except(stored))}"
            );
        }

        Assert.Empty(functions.Keys.Except(succeeded));
    }

    [Theory]
    [InlineData("login")]
    [InlineData("change of the password")]
    [InlineData("check")]
    [InlineData("approval")]
    [InlineData("act of the host")]
    public async Task Each_wrong_password_is_one_failed_login(string where)
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync(keepsLog: true);
        (Module hsm, byte[] wrong) = (world.Module, Bytes("wrong-password"));
        AdminCredential[] credentials = [new("admin", wrong, default)];
        string request = (await hsm.Approvals.OpenAsync("an act", "", QuorumService.Cluster, Cancel)).Value.Id;

        Outcome done = where switch
        {
            "login" => await world.Hsm.TryLoginAsync("admin:wrong-password", LoginType.SecurityOfficer),
            "change of the password" => await hsm.Logins.SetPinAsync(world.Admin.Caller, world.Admin.ReadWrite, wrong, wrong, Cancel),
            "check" => await hsm.AdminPasswords.CheckAsync(credentials, Cancel),
            "approval" => await hsm.AdminPasswords.ApproveAsync(request, credentials, "", Cancel),
            _ => (await hsm.KmsServers.ChangeAsync("kms", new InstanceKey(new byte[32]), credentials, Cancel)).WithoutValue(),
        };

        Assert.Equal(Rv.PinIncorrect, done.Rv);
        Assert.Single(await world.Hsm.ReadLogAsync(), new EntryFilter("admin", Operation: AuditOperation.Login, Failures: true).Matches);
    }

    [Fact]
    public async Task Searches_by_user_and_by_key_find_approvals()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync(keepsLog: true);
        await world.TurnOnAsync();
        await world.Hsm.SetAsync(world.Admin, world.FreeKey, AttributeType.Trusted.Is(true));
        RequestInfo request = await world.ApproveNewestAsync();
        await world.Module.Approvals.ApproveAsync(request.Id, "admin2", new byte[64], "", Cancel);
        await world.Module.AdminPasswords.ApproveAsync(
            request.Id,
            [new("admin", Bytes(AdminPassword), default), new("admin2", Bytes(AdminPassword), default)],
            "",
            Cancel
        );
        AuditEntry[] log = await world.Hsm.ReadLogAsync();

        Assert.Equal(
            [true, false, true],
            log.Where(new EntryFilter("admin2", world.FreeKey.Value, AuditOperation.ApproveRequest).Matches).Select(entry => entry.Event.Result == 0)
        );
        Assert.Single(log, new EntryFilter("bob", world.Key.Value, AuditOperation.ApproveToken).Matches);
        Assert.Contains(log, new EntryFilter("admin", world.FreeKey.Value, AuditOperation.OpenRequest).Matches);
    }

    [Fact]
    public async Task Search_finds_exactly_the_keys_that_have_lost_a_label()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync(keepsLog: true);
        Dictionary<string, ulong?[]> keys = [];
        foreach (string label in Labels.Append(new('l', 301)).Skip(1))
        {
            ObjectHandle destroyed = await world.Hsm.AesAsync(world.Alice, AttributeType.Token.Is(true), AttributeType.Label.Is(label));
            ObjectHandle renamed = await world.Hsm.AesAsync(world.Alice, AttributeType.Token.Is(true), AttributeType.Label.Is(label));
            await world.Hsm.DestroyAsync(world.Alice, destroyed);
            await world.Hsm.SetAsync(world.Alice, renamed, AttributeType.Label.Is("renamed"));
            keys[label] = [destroyed.Value, renamed.Value];
        }

        AuditEntry[] log = await world.Hsm.ReadLogAsync();
        Assert.All(keys, label => Assert.Equal(label.Value, log.Where(new EntryFilter { LostLabel = label.Key }.Matches).Select(entry => entry.Event.Key)));
    }

    private static Dictionary<string, Func<ValueTask<Outcome>>> Functions(QuorumWorld world, Random random)
    {
        (Module hsm, TestInstance alice, TestInstance admin) = (world.Module, world.Alice, world.Admin);
        byte[] password = Bytes(UserPassword);
        return new()
        {
            ["GenerateKey"] = async () =>
                (
                    await hsm.Keys.GenerateAsync(
                        alice.Caller,
                        alice.ReadWrite,
                        alice.NextCreation(),
                        TestCalls.AesKeyGen,
                        Templates.Aes(Template()),
                        Cancel,
                        Terms()
                    )
                ).WithoutValue(),
            ["GenerateKeyPair"] = async () =>
                (
                    await hsm.Keys.GeneratePairAsync(
                        alice.Caller,
                        alice.ReadWrite,
                        alice.NextCreation(),
                        TestCalls.EcKeyPairGen,
                        [AttributeType.EcParams.Is(Templates.P256), AttributeType.Token.Is(true), Label()],
                        [AttributeType.Token.Is(true), Label()],
                        Cancel,
                        Terms()
                    )
                ).WithoutValue(),
            ["CreateObject"] = async () => (await world.Hsm.CreateAsync(alice, [.. Aes(), AttributeType.Value.Is(new byte[16])])).WithoutValue(),
            ["CopyObject"] = async () =>
                (await hsm.Objects.CopyAsync(alice.Caller, alice.ReadWrite, alice.NextCreation(), Key(), Template(), Cancel)).WithoutValue(),
            ["UnwrapKey"] = async () =>
            {
                ObjectHandle key = await world.Hsm.AesAsync(
                    alice,
                    AttributeType.Wrap.Is(true),
                    AttributeType.Unwrap.Is(true),
                    AttributeType.Extractable.Is(true)
                );
                byte[] wrapped = hsm.Keys.Wrap(
                    alice.Caller,
                    alice.ReadWrite,
                    TestCalls.AesKeyWrap,
                    key,
                    await world.Hsm.AesAsync(alice, AttributeType.Extractable.Is(true))
                )
                    is { IsOk: true } done
                    ? done.Value.Bytes.ToArray()
                    : [];
                return (
                    await hsm.Keys.UnwrapAsync(alice.Caller, alice.ReadWrite, alice.NextCreation(), TestCalls.AesKeyWrap, key, wrapped, Aes(), Cancel, Terms())
                ).WithoutValue();
            },
            ["DeriveKey"] = async () =>
            {
                ObjectHandle key = await world.Hsm.AesAsync(alice, AttributeType.Derive.Is(true));
                var mechanism = new MechanismCall(Pkcs11.Ckm.AesEcbEncryptData, ParameterShape.EncryptData, Aad: new byte[16]);
                return (
                    await hsm.Keys.DeriveAsync(
                        alice.Caller,
                        alice.ReadWrite,
                        alice.NextCreation(),
                        mechanism,
                        key,
                        [.. Aes(), AttributeType.ValueLen.Is(16UL)],
                        Cancel
                    )
                ).WithoutValue();
            },
            ["SetAttributes"] = () => world.Hsm.SetAsync(alice, Key(), random.Next(2) == 0 ? Label() : AttributeType.Trusted.Is(false)),
            ["SetAttributes as admin"] = () => world.Hsm.SetAsync(admin, Key(), AttributeType.Trusted.Is(random.Next(4) > 0)),
            ["DestroyObject"] = () => world.Hsm.DestroyAsync(alice, Key()),
            ["ShareKey"] = () => hsm.Keys.ShareAsync(alice.Caller, Key(), Other(), Cancel),
            ["UnshareKey"] = () => hsm.Keys.UnshareAsync(alice.Caller, Key(), Other(), Cancel),
            ["ReceiveReplica"] = async () =>
            {
                ObjectHandle key = Key();
                Outcome<Requests.Replica> sent = await hsm.Replicas.SendKeyAsync(admin.Caller, key, Cancel);
                await world.Hsm.DestroyAsync(alice, key);
                return sent.IsOk ? (await hsm.Replicas.ReceiveAsync(admin.Caller, sent.Value, Cancel)).WithoutValue() : sent.Cause;
            },
            ["CreateUser"] = () => hsm.Users.CreateAsync(admin.Caller, Other(), Pick(Role.CryptoUser, Role.CryptoUser, Role.Auditor), password, Cancel),
            ["InitPin"] = () => hsm.Users.InitPinAsync(admin.Caller, admin.ReadWrite, Bytes($"{Other()}:{UserPassword}"), Cancel),
            ["CreateAdmin"] = () =>
            {
                (string name, TestSigner key) = (Other(), new(TestSigner.Ed));
                Outcome<byte[]> file = hsm.NewAdmins.Prepare(name, password, key.PublicKey, key.Sign(OperationTexts.DigestOfNewAdmin(ClusterName, name)));
                return hsm.NewAdmins.CreateAsync(admin.Caller, name, file.IsOk ? file.Value : [], Cancel);
            },
            ["DeleteUser"] = () => hsm.Users.DeleteAsync(admin.Caller, Other(), Pick(Role.CryptoUser, Role.Auditor, Role.Admin), Cancel),
            ["DeleteKeyOwner"] = async () =>
            {
                await hsm.Users.CreateAsync(admin.Caller, "leaving", Role.CryptoUser, password, Cancel);
                TestInstance owner = await world.Hsm.UserAsync("leaving");
                await hsm.Keys.GenerateAsync(
                    owner.Caller,
                    owner.ReadWrite,
                    owner.NextCreation(),
                    TestCalls.AesKeyGen,
                    Templates.Aes(Template()),
                    Cancel,
                    Terms()
                );
                return (await hsm.Users.DeleteAsync(admin.Caller, "leaving", Pick(Names), Cancel)).WithoutValue();
            },
            ["ChangePassword"] = () =>
                hsm.Users.ChangePasswordAsync(
                    admin.Caller,
                    Other(),
                    Pick(Role.CryptoUser, Role.Admin),
                    password,
                    Pick(KeyServices.None, KeyServices.Approvals),
                    Cancel
                ),
            ["ReplacePassword"] = () => hsm.Users.ReplacePasswordAsync(admin.Caller, Other(), password, 60, Cancel),
            ["Login"] = async () =>
            {
                (string name, Outcome done) = (Other(), Outcome.Ok);
                for (int attempt = 0; attempt <= LoginLimits.WrongPasswords; attempt++)
                {
                    world.Hsm.Clock.Advance(TimeSpan.FromMinutes(1));
                    done = await world.Hsm.TryLoginAsync($"{name}:wrong-password-{attempt}");
                }

                return done.Rv == Rv.PinLocked ? Outcome.Ok : done;
            },
            ["ChangeSettings"] = () =>
                hsm.Cluster.ChangeSettingsAsync(
                    admin.Caller,
                    [(Pick("auto-join", "pkcs1-decryption", "named-approvals"), Pick("on", "off")), ("kms-retention", Pick("2d", "48h", "9d"))],
                    Cancel
                ),
            ["SetQuorumValue"] = async () =>
            {
                await hsm.Quorum.SetValueAsync(admin.Caller, Pick(QuorumService.OfAdmins, QuorumService.Quorum), 2, Cancel);
                await hsm.Quorum.SetValueAsync(admin.Caller, QuorumService.OfAdmins, 1, Cancel);
                await world.ApproveNewestAsync();
                return await hsm.Quorum.SetValueAsync(admin.Caller, QuorumService.OfAdmins, 1, Cancel);
            },
        };

        T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];
        string Other() => Pick(Names[1..]);
        ObjectHandle Key() =>
            Pick([
                world.Key,
                .. hsm.Parts.State.Objects.Handles.OrderBy(handle => hsm.Parts.State.Objects.TryGet(handle, out HsmObject? key) ? key.Version : 0).TakeLast(6),
            ]);
        RawAttribute Label() => AttributeType.Label.Is(Pick(Labels));
        RawAttribute[] Template() => [AttributeType.Token.Is(random.Next(8) > 0), Label()];
        RawAttribute[] Aes() => [AttributeType.Class.Is(ObjectClass.SecretKey), AttributeType.KeyType.Is(KeyType.Aes), .. Template()];
        KeyTerms Terms() => Pick(KeyTerms.None, new([Other()]), new([Other(), Other()]), new([Other()], Pick(0, 2), Pick(0, 2)));
    }
}

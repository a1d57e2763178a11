using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Machines;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using Role = Strongroom.Wire.Role;

namespace Strongroom.Manage.Tests.Deployment.Clients.Credentials;

public sealed class AppCredentialsTests : ApplicationSite
{
    private const string DraftPin = "shop:from-the-draft";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private string _pin = DraftPin;
    private ulong _formerEnd;

    public AppCredentialsTests()
    {
        Site.Note((CreateUserRequest request) => Keep($"create {(Role)request.Role}", request.Name, request.Password), new CreateUserReply());
        Site.Note((ReplacePasswordRequest request) => Keep($"replace {request.Overlap}", request.Name, request.Password), new ReplacePasswordReply());
        Site.Hsm.On((DescribeUserRequest _) => new DescribeUserReply(0, _formerEnd, 0, [], false, []));
        Site.Hsm.On<LoginRequest, LoginReply>(request =>
            Encoding.UTF8.GetString(request.Pin.Span) == _pin ? new(new byte[1], 3600) : throw new HsmRefusedException("", Ckr.PinIncorrect, "wrong")
        );
    }

    private string Out => Site.Folder.PathOf("shop.bundle");

    private AppCredentials WithAdmin => new(Site.Layout, Site.Cluster, Admin, Site.Time);

    private AppCredentials Confirmed => new(Site.Layout, Site.Cluster, Admin, Site.Time) { EndsPreviousOverlap = true };

    private AppCredentials KmsOnly => new(Site.Layout, Site.Cluster, null, Site.Time);

    [Fact]
    public async Task Create_writes_the_credentials_that_it_has_set_and_no_draft_before_the_approvals()
    {
        Kms.Create();
        Site.AddUser("eve", Role.Auditor);
        Site.AddUser("web");
        Site.Meanwhile = () => Assert.False(BundleFiles.HasDraft(Out));

        await WithAdmin.CreateAsync("shop", Out, Cancel);

        var bundle = Bundle.Read(Out);
        var user = Kms.Find("shop")!;
        var key = Assert.Single(user.Keys);
        var expected = new Bundle(1, MachineFolder.ClusterName, ScriptedServingHsm.Key, ScriptedServingHsm.Authority, bundle.Hsms)
        {
            Endpoint = "http://127.0.0.1:2226",
            Region = "xx-central-1",
            Pin = _pin,
            AccessKeyId = key.Id,
            SecretAccessKey = key.Secret,
            Issued = Start,
        };
        Assert.Equal(expected, bundle);
        Assert.Equal(Start, key.Created);
        Assert.Equal($"{Site.EndPoint}", Assert.Single(bundle.Hsms));
        Assert.Matches("^shop:[a-zA-Z2-9]{16}$", _pin);
        Assert.Contains("""["alias/shop", "alias/shop/*"]""", Assert.Single(user.Policies).Document);
        Assert.Equal("approve CreateUser shop CryptoUser; create CryptoUser with a draft", Site.Calls);
        Assert.False(WithAdmin.IsHalfDone("shop", Out));
    }

    [Theory]
    [InlineData(Ckr.FunctionRejected, false)]
    [InlineData(Ckr.ArgumentsBad, false)]
    [InlineData(Ckr.DeviceError, true)]
    public async Task Draft_stays_only_when_the_password_may_be_set(ulong rv, bool stays)
    {
        Site.Hsm.Refuse(Function.CreateUser, rv, "no");

        await Assert.ThrowsAsync<HsmRefusedException>(() => WithAdmin.CreateAsync("shop", Out, Cancel));

        Assert.Equal((stays, false), (WithAdmin.IsHalfDone("shop", Out), KmsOnly.IsHalfDone("shop", Out)));
        Assert.False(WithAdmin.IsHalfDone("other", Out));
        Assert.False(File.Exists(Out));
    }

    [Theory]
    [InlineData("crypto-user", "There is already a user shop.")]
    [InlineData("IAM user", "There is already a user shop.")]
    [InlineData("IAM user meanwhile", "There is already a user shop.")]
    [InlineData("file meanwhile", "another command has written")]
    public async Task Create_sends_no_password_when_the_name_or_the_file_is_taken(string obstacle, string cause)
    {
        Kms.Create();
        Action take = obstacle switch
        {
            "crypto-user" => () => Site.AddUser("shop"),
            "file meanwhile" => () => File.WriteAllText(Out, ""),
            _ => () => Kms.AddUser("shop"),
        };
        var isLate = obstacle.EndsWith("meanwhile", StringComparison.Ordinal);
        Site.Meanwhile = take;
        if (!isLate)
        {
            take();
        }

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => WithAdmin.CreateAsync("shop", Out, Cancel));

        Assert.Contains(cause, refusal.Message);
        Assert.Equal(isLate ? "approve CreateUser shop CryptoUser" : "", Site.Calls);
        Assert.False(BundleFiles.HasDraft(Out));
    }

    [Fact]
    public async Task Application_without_a_crypto_user_needs_a_KMS_and_continues_with_its_draft()
    {
        Assert.Contains("has no KMS", (await Assert.ThrowsAsync<RefusalException>(() => KmsOnly.CreateAsync("shop", Out, Cancel))).Message);
        Kms.Create();

        await KmsOnly.CreateAsync("shop", Out, Cancel);
        var first = Bundle.Read(Out);
        File.Move(Out, Out + ".new");
        await KmsOnly.CreateAsync("shop", Out, Cancel);

        Assert.Equal("shop", first.Application);
        Assert.Null(first.Pin);
        Assert.True(first.IsSame(Bundle.Read(Out)));
        Assert.Equal(first.AccessKeyId, Kms.KeysOf("shop"));
    }

    [Theory]
    [InlineData("works", true)]
    [InlineData("has the same former password", true)]
    [InlineData("has no former password any more", true)]
    [InlineData("was replaced", false)]
    [InlineData("does not work", false)]
    [InlineData("is of another application", false)]
    [InlineData("has no password", false)]
    [InlineData("was revoked", false)]
    public async Task Rotation_continues_only_with_a_draft_that_is_still_current(string state, bool isUsed)
    {
        Kms.Create();
        Site.AddUser("shop");
        var draft = await Bundle.CreateAsync(Site.Layout, Site.Cluster, Cancel) with { Pin = DraftPin, Issued = Start.AddHours(-1) };
        draft = state switch
        {
            "has the same former password" => draft with { FormerPinEnds = 9 },
            "was replaced" or "has no former password any more" => draft with { FormerPinEnds = 5 },
            "does not work" => draft with { Pin = "shop:withdrawn" },
            "is of another application" => draft with { Pin = "web:password" },
            "has no password" => draft with { Pin = null, Application = "shop" },
            _ => draft,
        };
        BundleFiles.WriteDraft(Out, draft);
        _pin = state == "is of another application" ? "web:password" : DraftPin;
        _formerEnd = state == "has no former password any more" ? 0UL : 9UL;
        Kms.Change(all => RevocationMark.Write(all, "shop", Start.AddHours(state == "was revoked" ? -0.5 : -2), RevocationMark.Renewed));

        await WithAdmin.RotateAsync("shop", Out, Hour, Cancel);

        var bundle = Bundle.Read(Out);
        Assert.Equal(_pin, bundle.Pin);
        Assert.Equal((isUsed, isUsed), (bundle.Pin == draft.Pin, Site.Calls is ""));
        Assert.Null(bundle.AccessKeyId);
        Assert.Null(Kms.Find("shop"));
    }

    [Fact]
    public async Task Rotation_counts_the_overlap_from_the_approval_and_ends_that_of_the_previous_one()
    {
        AddShop();
        Site.Meanwhile = () => Site.Time.Pass(Hour);
        _formerEnd = (ulong)Start.AddHours(5).ToUnixTimeSeconds();

        Assert.Equal((Start.AddHours(2), Start.AddHours(5)), await Confirmed.RotateAsync("shop", Out, Hour, Cancel));

        var first = Bundle.Read(Out).AccessKeyId!;
        Assert.Equal("approve ReplacePassword shop 3600 CryptoUser; replace 3600 with a draft", Site.Calls);
        Assert.Equal(Start.AddHours(2), ReplacedKeys.EndOf(Kms.Records, ScriptedKms.IdOf("old")));
        Assert.Null(ReplacedKeys.EndOf(Kms.Records, first));

        _formerEnd = 0;
        Assert.Equal((Start.AddHours(2), Start.AddHours(3)), await Confirmed.RotateAsync("shop", Out + "2", Hour, Cancel));
        string[] remaining = [first, Bundle.Read(Out + "2").AccessKeyId!];
        Assert.Equal(string.Join(' ', remaining.Order(StringComparer.Ordinal)), Kms.KeysOf("shop"));
    }

    [Fact]
    public async Task Rotation_after_a_revocation_has_no_overlap_and_ends_the_revocation()
    {
        AddShop();
        Kms.Change(all => RevocationMark.Write(all, "shop", Start.AddDays(-1), RevocationMark.Finished));

        var (_, last) = await WithAdmin.RotateAsync("shop", Out, Hour, Cancel);

        Assert.Equal(Start.AddSeconds(1), last);
        Assert.Equal("approve ReplacePassword shop 1 CryptoUser; replace 1 with a draft", Site.Calls);
        Assert.False(Applications.FindRevocation("shop")!.IsInForce);
    }

    [Theory]
    [InlineData("password", 3600, true)]
    [InlineData("password meanwhile", 3600, true)]
    [InlineData("access key", 3600, true)]
    [InlineData("password", 1, false)]
    [InlineData("access key", 1, false)]
    [InlineData("ended password", 3600, false)]
    public async Task Rotation_with_an_overlap_is_refused_during_the_previous_overlap(string former, int overlapSeconds, bool isRefused)
    {
        AddShop();
        var end = former == "ended password" ? Start : Start + Hour;
        void KeepPassword() => _formerEnd = (ulong)end.ToUnixTimeSeconds();
        Action prepare = former switch
        {
            "access key" => () => new ReplacedKeys(Site.Layout, Site.Time).ScheduleDeletion(ScriptedKms.IdOf("old"), end),
            "password meanwhile" => () => Site.Meanwhile = KeepPassword,
            _ => KeepPassword,
        };
        prepare();

        var failure = await Record.ExceptionAsync(() => WithAdmin.RotateAsync("shop", Out, TimeSpan.FromSeconds(overlapSeconds), Cancel));

        Assert.Equal(isRefused ? "If no program uses them any more, add --yes." : null, (failure as RefusalException)?.Remedy);
        Assert.Equal((isRefused, !isRefused, false), (_pin == DraftPin, File.Exists(Out), BundleFiles.HasDraft(Out)));
    }

    [Theory]
    [InlineData(false, 120UL)]
    [InlineData(true, null)]
    public async Task Rotation_is_refused_by_the_HSM_when_another_one_was_faster(bool isConfirmed, ulong? tolerance)
    {
        AddShop();
        ulong? sent = 1;
        Site.Hsm.On<ReplacePasswordRequest, ReplacePasswordReply>(request =>
        {
            sent = request.Tolerance;
            _formerEnd = (ulong)(Site.Time.GetUtcNow() + Hour).ToUnixTimeSeconds();
            return sent is null ? new() : throw new HsmRefusedException("", Ckr.ActionProhibited, "refused") { Reason = RefusalReason.FormerPasswordValid };
        });

        var failure = await Record.ExceptionAsync(() => (isConfirmed ? Confirmed : WithAdmin).RotateAsync("shop", Out, Hour, Cancel));

        Assert.Equal(isConfirmed ? null : "If no program uses them any more, add --yes.", (failure as RefusalException)?.Remedy);
        Assert.Equal((tolerance, isConfirmed, false), (sent, File.Exists(Out), BundleFiles.HasDraft(Out)));
    }

    [Fact]
    public async Task Rotation_keeps_the_password_in_the_draft_when_the_access_key_is_refused()
    {
        AddShop();
        _formerEnd = 77;
        Site.Meanwhile = () => Kms.AddKey("shop", "second");

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => WithAdmin.RotateAsync("shop", Out, Hour, Cancel));
        var early = await Assert.ThrowsAsync<RefusalException>(() => WithAdmin.RotateAsync("shop", Out + "2", Hour, Cancel));

        var draft = BundleFiles.ReadDraft(Out)!;
        Assert.StartsWith("The password of shop is set, but its access key is not.", refusal.Message);
        Assert.StartsWith("Finish this soon", refusal.Remedy);
        Assert.Equal(_pin, draft.Pin);
        Assert.Equal(77UL, draft.FormerPinEnds);
        Assert.StartsWith("shop already has 2 access keys", early.Message);
    }

    [Fact]
    public async Task Rotation_allows_no_overlap_once_a_revocation_has_begun()
    {
        Kms.Create();
        Site.AddUser("shop");
        Site.Meanwhile = () => Kms.Change(all => RevocationMark.Write(all, "shop", Start, RevocationMark.Begun));

        for (var attempt = 0; attempt < 2; attempt++)
        {
            var refusal = await Assert.ThrowsAsync<RefusalException>(() => WithAdmin.RotateAsync("shop", Out, TimeSpan.FromSeconds(2), Cancel));
            Assert.StartsWith("The revocation of shop has not finished", refusal.Message);
            Assert.Equal("approve ReplacePassword shop 2 CryptoUser", Site.Calls);
        }

        await WithAdmin.RotateAsync("shop", Out, TimeSpan.FromSeconds(1), Cancel);
        Assert.EndsWith("replace 1 with a draft", Site.Calls);
    }

    [Fact]
    public async Task Rotation_without_a_crypto_user_replaces_only_the_access_key()
    {
        Kms.Create();
        Kms.AddUser("shop");
        Kms.AddKey("shop", "old");

        Assert.Equal((Start + Hour, Start + Hour), await KmsOnly.RotateAsync("shop", Out, Hour, Cancel));

        var bundle = Bundle.Read(Out);
        Assert.Equal(bundle.SecretAccessKey, Assert.Single(Kms.Find("shop")!.Keys, key => key.Id == bundle.AccessKeyId).Secret);
        Assert.Equal(Start + Hour, ReplacedKeys.EndOf(Kms.Records, ScriptedKms.IdOf("old")));
        Assert.Equal("shop", bundle.Application);
        Assert.Equal("", Site.Calls);
    }

    [Fact]
    public async Task Rotation_replaces_a_locked_draft_and_works_with_an_HSM_that_reports_no_overlap()
    {
        Site.AddUser("shop");
        BundleFiles.WriteDraft(Out, await Bundle.CreateAsync(Site.Layout, Site.Cluster, Cancel) with { Pin = DraftPin, Issued = Start });
        Site.Hsm.On<LoginRequest, LoginReply>(_ => throw new HsmRefusedException("", Ckr.PinLocked, "locked"));
        Site.Hsm.On<DescribeUserRequest, DescribeUserReply>(_ => throw new HsmRefusedException("", Ckr.FunctionNotSupported, "unknown"));
        Site.Meanwhile = () => Assert.False(BundleFiles.HasDraft(Out));

        Assert.Equal((Start + Hour, Start + Hour), await WithAdmin.RotateAsync("shop", Out, Hour, Cancel));

        Assert.NotEqual(DraftPin, _pin);
        Assert.Equal(_pin, Bundle.Read(Out).Pin);
    }

    [Fact]
    public async Task Rotation_does_not_bring_back_an_IAM_user_that_was_deleted_meanwhile()
    {
        AddShop();
        Site.Meanwhile = () => Kms.DeleteUser("shop");
        var credentials = WithAdmin;

        var first = await Assert.ThrowsAsync<RefusalException>(() => credentials.RotateAsync("shop", Out, Hour, Cancel));
        var second = await Assert.ThrowsAsync<RefusalException>(() => credentials.RotateAsync("shop", Out, Hour, Cancel));

        Assert.StartsWith("There is no application shop.", first.Message);
        Assert.Contains("created or deleted meanwhile", second.Message);
        Assert.Null(Kms.Find("shop"));
    }

    [Fact]
    public async Task Create_is_refused_when_the_clocks_of_two_machines_differ()
    {
        Kms.Create();
        var address = TestHsm.RandomLoopback();
        var (key, certificate) = MemberFiles.GenerateIdentity("b", address);
        await using var port = new ScriptedPort(address, MachinePort.Port, certificate, key);
        port.Answer = (200, "\"2001-01-01T00:00:00Z\"");
        var own = MachineFolder.Named('a') with { Address = $"{Site.EndPoint.Address}" };
        Site.Folder.AddMember(own.Address);
        Site.Folder.List.SaveAndTrust([own, own with { Name = "b", Address = $"{address}", Certificate = certificate }]);
        var attempts = 0;

        // A busy machine can miss the answer, and then creates the application.
        var refusal = await Waiting.ForAsync(CreateAnotherAsync, failure => failure is not null);

        Assert.StartsWith("The machines' clocks differ", Assert.IsType<RefusalException>(refusal).Message);
        Assert.Null(Kms.Find($"shop{attempts}"));

        async Task<Exception?> CreateAnotherAsync()
        {
            attempts++;
            var name = $"shop{attempts}";
            return await Record.ExceptionAsync(() => KmsOnly.CreateAsync(name, Site.Folder.PathOf(name), Cancel));
        }
    }

    [Fact]
    public async Task Rotation_updates_the_policy_of_an_earlier_release()
    {
        const string Kem = ", \"kms:Encapsulate\", \"kms:Decapsulate\"";
        Kms.Create();
        Kms.AddUser("shop");
        var present = Assert.Single(Kms.Find("shop")!.Policies);
        Kms.SetPolicy("shop", present with { Document = present.Document.Replace(Kem, "", StringComparison.Ordinal) });

        await KmsOnly.RotateAsync("shop", Out, Hour, Cancel);

        Assert.Contains(Kem, Assert.Single(Kms.Find("shop")!.Policies).Document);
    }

    [Fact]
    public async Task Create_adds_no_IAM_user_when_another_command_has_written_the_file()
    {
        Kms.Create();
        await File.WriteAllTextAsync(Out, "", Cancel);

        await Assert.ThrowsAsync<RefusalException>(() => KmsOnly.CreateAsync("shop", Out, Cancel));

        Assert.Null(Kms.Find("shop"));
    }

    [Fact]
    public async Task Draft_is_locked_while_the_command_waits_for_admins()
    {
        var isLocked = false;
        Site.Meanwhile = () =>
        {
            using var free = FileLock.TryTake(Out + ".new.lock");
            isLocked = free is null;
        };

        await WithAdmin.CreateAsync("shop", Out, Cancel);

        Assert.True(isLocked);
    }

    [Fact]
    public void Damaged_draft_counts_as_half_done()
    {
        File.WriteAllText(Out + ".new", "{");

        Assert.True(WithAdmin.IsHalfDone("shop", Out));
    }

    [Fact]
    public async Task Create_without_an_admin_refuses_the_name_of_a_crypto_user()
    {
        Kms.Create();
        Site.AddUser("shop");

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => KmsOnly.CreateAsync("shop", Out, Cancel));

        Assert.Equal("There is already a user shop.", refusal.Message);
        Assert.Null(Kms.Find("shop"));
    }

    [Fact]
    public async Task Create_gives_no_access_key_to_an_IAM_user_that_another_command_has_just_added()
    {
        Kms.Create();
        Site.Hsm.On<CreateUserRequest, CreateUserReply>(_ =>
        {
            Kms.AddUser("shop");
            return new();
        });

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => WithAdmin.CreateAsync("shop", Out, Cancel));

        Assert.Equal(("There is already a user shop.", ""), (refusal.Message, Kms.KeysOf("shop")));
        Assert.True(WithAdmin.IsHalfDone("shop", Out));
    }

    [Fact]
    public async Task Rotation_without_a_crypto_user_passes_on_the_refusal_of_the_access_key()
    {
        Kms.Create();
        Kms.AddUser("shop");
        Kms.AddKey("shop", "old");
        var certificates = await new ClusterControl(Site.Layout).GetCertificatesAsync(Site.Cluster, Cancel);

        // The second request is for the bundle, and follows the check of the number of keys.
        var requests = 0;
        Site.Hsm.On<GetCertificatesRequest, GetCertificatesReply>(_ =>
        {
            if (Interlocked.Increment(ref requests) == 2)
            {
                Kms.AddKey("shop", "second");
            }

            return certificates;
        });

        var error = await Assert.ThrowsAsync<IdentityException>(() => KmsOnly.RotateAsync("shop", Out, Hour, Cancel));

        Assert.StartsWith("shop already has 2 access keys", error.Message);
        Assert.False(File.Exists(Out));
    }

    [Fact]
    public async Task Rotation_reports_no_overlap_when_no_former_credential_works()
    {
        Site.AddUser("shop");

        Assert.Equal((Start, Start), await WithAdmin.RotateAsync("shop", Out, Hour, Cancel));
    }

    [Fact]
    public async Task Rotation_takes_its_times_from_the_clocks_of_most_machines()
    {
        Kms.Create();
        var own = MachineFolder.Named('a') with { Address = $"{Site.EndPoint.Address}" };
        List<Machine> machines = [own];
        var ahead = $"\"{DateTimeOffset.UtcNow.AddDays(2):O}\"";
        await using var second = AddMachine("b");
        await using var third = AddMachine("c");
        Site.Folder.AddMember(own.Address);
        Site.Folder.List.SaveAndTrust([.. machines]);
        var attempts = 0;

        // A busy machine can miss an answer, and then decides without that clock.
        await Waiting.UntilAsync(async () =>
        {
            attempts++;
            var name = $"shop{attempts}";
            var file = Site.Folder.PathOf(name);
            Kms.AddUser(name);
            Kms.AddKey(name, KeyName());
            return await Record.ExceptionAsync(() => KmsOnly.RotateAsync(name, file, Hour, Cancel)) is null && Bundle.Read(file).Issued > Start.AddDays(1);
        });

        var end = ReplacedKeys.EndOf(Kms.Records, ScriptedKms.IdOf(KeyName()));
        Assert.InRange(end.GetValueOrDefault(), Start.AddDays(2), Start.AddDays(2) + Hour);

        string KeyName() => $"old{attempts}x";

        ScriptedPort AddMachine(string name)
        {
            var address = TestHsm.RandomLoopback();
            var (key, certificate) = MemberFiles.GenerateIdentity(name, address);
            machines.Add(own with { Name = name, Address = $"{address}", Certificate = certificate });
            return new(address, MachinePort.Port, certificate, key) { Answer = (200, ahead) };
        }
    }

    private void AddShop()
    {
        Kms.Create();
        Kms.AddUser("shop");
        Kms.AddKey("shop", "old");
        Site.AddUser("shop");
    }

    private string Keep(string call, string name, ReadOnlyMemory<byte> password)
    {
        _pin = $"{name}:{Encoding.UTF8.GetString(password.Span)}";
        return BundleFiles.ReadDraft(Out)?.Pin == _pin ? $"{call} with a draft" : call;
    }
}

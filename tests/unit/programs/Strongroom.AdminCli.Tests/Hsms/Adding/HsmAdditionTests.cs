using System.Formats.Cbor;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Hsms.Adding;

public sealed class HsmAdditionTests : IAsyncDisposable
{
    private const string ClusterName = AnsweringMachine.ClusterName;

    private readonly AnsweringMachine _machine = new();
    private readonly List<string> _calls = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static WireAdminWord[] Alice => [new("alice", default, default)];

    private HsmAddition Addition => new(_machine.Layout, _machine, _machine, _machine.Time);

    private NewHsm Wanted => new(null, "b", _machine.PathOf("roots"));

    private string Sent => _machine.PathOf("sent");

    [Fact]
    public async Task Add_continues_with_the_waiting_hsm_until_admins_admit_it()
    {
        Directory.CreateDirectory(Wanted.Ceremony);
        new CeremonyRoots(Wanted.Ceremony).Create("Example", [], DateTimeOffset.UtcNow);
        var member = _machine.Add();
        var hsm = AddBlank("file");
        member.On<AdmitRemoteHsmRequest, AdmitRemoteHsmReply>(_ => throw new HsmRefusedException("", Ckr.DeviceError, "no store"));
        await Assert.ThrowsAsync<HsmRefusedException>(() => AddAsync(Wanted, []));

        member.On((CheckAdminsRequest _) => new CheckAdminsReply());
        member.On<AdmitRemoteHsmRequest, AdmitRemoteHsmReply>(_ => throw new HsmRefusedException("", Ckr.FunctionRejected, "too few admins"));
        await Assert.ThrowsAsync<HsmRefusedException>(() => AddAsync(Wanted, Alice));
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => AddAsync(Wanted, []));
        Assert.Equal(Command("hsm create", "--cluster", ClusterName, "--as", "admin", "--ceremony", "roots"), refusal.Remedy);
        Assert.Contains("admitted: too few admins. Name each", refusal.Message, StringComparison.Ordinal);

        member.On<AdmitRemoteHsmRequest, AdmitRemoteHsmReply>(asked =>
        {
            var isOwner = HsmCertificates.IsIssuer(asked.OwnerRoot, asked.OwnerCertificate);
            var isManufacturer = HsmCertificates.IsIssuer(asked.ManufacturerRoot, asked.ManufacturerCertificate);
            var isOwnersRoot = asked.OwnerRoot == File.ReadAllText(Path.Combine(Wanted.Ceremony, "owner-root.crt"));
            _calls.Add($"admit {isOwner} {isManufacturer} {isOwnersRoot} {asked.Words[0].User}");
            return new(new byte[] { 7 });
        });

        // An interrupted join can leave this file at an HSM that is still blank.
        File.WriteAllText(Path.Combine(hsm.Folder, "cluster.sealed"), "");
        await AddAsync(Wanted, Alice);

        Assert.Equal("certify; admit True True True alice; join 7", string.Join("; ", _calls));
        Assert.EndsWith($"{hsm.Name} joins {ClusterName}|{hsm.Name} has joined {ClusterName}; it runs on 127.0.0.1 in zone a", _machine.Printed);
        Assert.Empty(_machine.Commands);
    }

    [Fact]
    public async Task Add_finishes_the_joined_hsm_of_an_unfinished_run_before_it_creates_another()
    {
        Directory.CreateDirectory(Wanted.Ceremony);
        new CeremonyRoots(Wanted.Ceremony).Create("Example", [], DateTimeOffset.UtcNow);
        _machine.Add().On((AdmitRemoteHsmRequest _) => new AdmitRemoteHsmReply(new byte[] { 7 }));
        var hsm = AddBlank("file");
        hsm.Report = hsm.Report with { Module = new() { LacksKmsKeys = true } };
        var lacking = await Assert.ThrowsAsync<RefusalException>(() => AddAsync(Wanted, []));
        Assert.Contains("lacks the KMS's domain keys", lacking.Message);
        File.WriteAllText(Path.Combine(hsm.Folder, "cluster.sealed"), "");
        hsm.Report = hsm.Report with { Module = new() { LacksKmsKeys = false } };

        // The user may want a further HSM, so finishing this one counts as success only on request.
        var unfinished = await Assert.ThrowsAsync<RefusalException>(() => AddAsync(Wanted, []));
        Assert.Contains("with --resume", unfinished.Remedy, StringComparison.Ordinal);
        var resuming = new HsmAddition(_machine.Layout, _machine, _machine, _machine.Time) { MayOnlyFinish = true };
        await resuming.AddAsync(null, Wanted, default, [], [], TestContext.Current.CancellationToken);

        Assert.Equal("certify; join 7", string.Join("; ", _calls));
        Assert.EndsWith($"{hsm.Name}, and added no further HSM. To add one, repeat the command", _machine.Printed);
        Assert.Empty(_machine.Commands);

        await Assert.ThrowsAsync<RefusalException>(() => AddAsync(Wanted, []));
        Assert.StartsWith("create --state ", _machine.Commands);
    }

    [Theory]
    [InlineData(HsmState.Active, 2)]
    [InlineData(HsmState.Active, -24)]
    [InlineData(HsmState.Failed, 0)]
    public async Task Add_creates_an_hsm_when_the_mark_is_outdated_or_its_hsm_has_failed(HsmState state, int ageInHours)
    {
        _machine.Add();
        var marked = _machine.Add(state: state);
        var mark = Path.Combine(marked.Folder, "joining-cluster");
        HsmStateFolders.Mark(marked.Folder, UnfinishedCommand.HsmCreate);
        File.SetLastWriteTimeUtc(mark, DateTime.UtcNow.AddHours(-ageInHours));

        await Assert.ThrowsAsync<RefusalException>(() => AddAsync(Wanted, []));

        Assert.StartsWith("create --state ", _machine.Commands);
        Assert.False(File.Exists(mark));
    }

    [Fact]
    public async Task Add_ignores_the_marks_of_the_oldest_hsm_and_of_a_zeroized_one()
    {
        var oldest = _machine.Add();
        var zeroized = _machine.Add(state: HsmState.Failed);
        File.WriteAllText(Path.Combine(zeroized.Folder, "zeroized"), "");
        HsmStateFolders.Mark(oldest.Folder, UnfinishedCommand.HsmCreate);
        HsmStateFolders.Mark(zeroized.Folder, UnfinishedCommand.HsmCreate);

        await Assert.ThrowsAsync<RefusalException>(() => AddAsync(Wanted, []));

        Assert.StartsWith("create --state ", _machine.Commands);
    }

    [Theory]
    [InlineData("file", "passphrase", true)]
    [InlineData("file", "file", false)]
    [InlineData(null, "passphrase", false)]
    public async Task Add_refuses_a_key_file_beside_a_stronger_root_of_trust(string? root, string ofCluster, bool isRefused)
    {
        _machine.Add(ofCluster);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => AddAsync(Wanted with { RootOfTrust = root }, []));

        Assert.Equal(isRefused, refusal.Message.Contains($"The others have the root of trust {ofCluster}", StringComparison.Ordinal));
        Assert.Equal(!isRefused, _machine.Commands.StartsWith("create --state ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Add_creates_nothing_with_a_wrong_password()
    {
        _machine.Add().On<CheckAdminsRequest, CheckAdminsReply>(_ => throw new HsmRefusedException("", Ckr.PinIncorrect, "wrong password"));

        await Assert.ThrowsAsync<HsmRefusedException>(() => AddAsync(Wanted, Alice));

        Assert.Empty(_machine.Commands);
    }

    [Fact]
    public async Task Add_refuses_other_choices_for_a_sealed_hsm_and_otherwise_tries_to_unseal_it()
    {
        _machine.Add();
        var hsm = _machine.Add("passphrase", HsmState.Sealed, hasJoined: false);
        _machine.Source = SecretSource.Pipe;

        var zone = await Assert.ThrowsAsync<RefusalException>(() => AddAsync(Wanted with { Given = [("--zone", "b")] }, []));
        var fips = await Assert.ThrowsAsync<RefusalException>(() => AddAsync(Wanted with { Options = ["--fips-certificate", "1"] }, []));
        var waiting = await Assert.ThrowsAsync<RefusalException>(() => AddAsync(Wanted, []));

        Assert.EndsWith($"first run: {Command("hsm delete", "--cluster", ClusterName, hsm.Name)}", zone.Remedy);
        Assert.Contains("without this FIPS provider", fips.Message);
        Assert.EndsWith($"\n{Command("hsm create", "--cluster", ClusterName, "--ceremony", "roots")}", waiting.Remedy);
        Assert.Equal($"unseal --state {hsm.Folder} True", _machine.Commands);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("file", true)]
    public async Task Enroll_writes_the_application_of_the_earlier_hsm(string? root, bool withServers)
    {
        var hsm = AddBlank("file");

        var (enrolled, file, sha256) = await EnrollAsync(root, withServers: withServers);

        var sent = HostAdmission.Read(file, sha256);
        Assert.Equal((hsm.Name, hsm.Name, Sent), (enrolled.Hsm, sent.Hsm, file));
        Assert.Equal(root is null ? "file" : null, sent.UnchosenRootOfTrust);
        Assert.Equal(withServers, sent.KmsServer is not null);
    }

    [Theory]
    [InlineData(DeployedCluster.UnknownMode)]
    [InlineData("NON_FIPS")]
    public async Task Enroll_refuses_other_choices_and_says_how_to_begin_again(string mode)
    {
        _machine.Cluster = _machine.Cluster with { Mode = mode };
        _machine.Add();
        var hsm = _machine.Add(state: HsmState.Blank, hasJoined: false);
        var undo = Command("hsm delete", "--cluster", ClusterName, hsm.Name);
        if (mode == DeployedCluster.UnknownMode)
        {
            hsm.Stop();
            undo = Command("cluster delete", ClusterName);
        }

        var root = await Assert.ThrowsAsync<RefusalException>(() => EnrollAsync("shares"));
        var fips = await Assert.ThrowsAsync<RefusalException>(() => EnrollAsync(null, options: ["--fips-certificate", "1"]));
        var zone = await Assert.ThrowsAsync<RefusalException>(() => EnrollAsync(null, given: [("--zone", "b")]));

        Assert.Contains("its root of trust is file", root.Message);
        Assert.Contains("without this FIPS provider. Delete it", fips.Message);
        Assert.EndsWith($"first run: {undo}", zone.Remedy);
        if (mode == DeployedCluster.UnknownMode)
        {
            Assert.Equal(undo, root.Remedy);
            Assert.Equal(undo, fips.Remedy);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Enroll_reads_the_secret_from_a_pipe_only_with_servers(bool withServers)
    {
        _machine.Add("shares", HsmState.Sealed, hasJoined: false);
        _machine.Source = SecretSource.Pipe;

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => EnrollAsync("shares", withServers: withServers));

        var again = Command("hsm enroll", "--cluster", ClusterName, "--root-of-trust", "shares", "--out", Sent);
        Assert.EndsWith($"\n{again}{(withServers ? " --with-servers" : "")}", refusal.Remedy);
        Assert.Equal(withServers, _machine.Commands.StartsWith("unseal", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true, "already has servers")]
    [InlineData(false, "No HSM was made")]
    public async Task Enroll_creates_an_hsm_unless_it_would_replace_servers(bool withServers, string cause)
    {
        var endpoint = new EndpointFiles(_machine.Layout);
        endpoint.CreateFolder();
        File.WriteAllText(endpoint.RecordFile, """{"format": 1, "address": "127.0.0.1", "port": 2226, "region": "xx-central-1"}""");
        _machine.Add();

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => EnrollAsync(null, withServers: withServers));

        Assert.Contains(cause, refusal.Message);
    }

    [Fact]
    public async Task Add_creates_nothing_with_the_identity_CAs_of_another_cluster()
    {
        var own = new CeremonyRoots(_machine.PathOf("own"));
        own.Create("Example", [], DateTimeOffset.UtcNow);
        new CeremonyRoots(Wanted.Ceremony).Create("Example", [], DateTimeOffset.UtcNow);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=hsm", key, HashAlgorithmName.SHA256).CreateSigningRequestPem();
        var issued = own.Certify(request, [], DateTimeOffset.UtcNow);
        File.WriteAllText(Path.Combine(_machine.Add().Folder, "owner-hardware.crt"), issued.Owner);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => AddAsync(Wanted, []));

        Assert.Contains("has the identity CAs of another cluster", refusal.Message);
        Assert.Empty(_machine.Commands);
    }

    [Theory]
    [InlineData(true, "other", "No HSM was made")]
    [InlineData(false, "zeroized", "No HSM was made")]
    [InlineData(false, "other", " is down: ")]
    public async Task Add_replaces_a_stopped_hsm_only_if_joined_or_zeroized(bool joined, string file, string cause)
    {
        _machine.Add();
        var marked = _machine.Add(hasJoined: joined);
        marked.Stop();
        File.WriteAllText(Path.Combine(marked.Folder, file), "");
        HsmStateFolders.Mark(marked.Folder, UnfinishedCommand.HsmCreate);
        File.SetLastWriteTimeUtc(Path.Combine(marked.Folder, "joining-cluster"), DateTime.UtcNow.AddMinutes(-30));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => AddAsync(Wanted, []));

        Assert.Contains(cause, refusal.Message);
    }

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    // Only the member verifies the signature and reads the later fields.
    private static byte[] ApplicationOf(HsmRecord hsm)
    {
        var (content, statement) = (new CborWriter(), new CborWriter());
        content.WriteStartArray(5);
        content.WriteInt32(1);
        content.WriteTextString(hsm.Cluster);
        content.WriteTextString(hsm.Hsm);
        content.WriteByteString([]);
        content.WriteTextString(hsm.Address);
        content.WriteEndArray();
        statement.WriteStartArray(1);
        statement.WriteByteString(content.Encode());
        statement.WriteEndArray();
        return statement.Encode();
    }

    private AnsweringHsm AddBlank(string root)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=hsm", key, HashAlgorithmName.SHA256).CreateSigningRequestPem();
        var hsm = _machine.Add(root, HsmState.Blank, hasJoined: false);
        var identity = new InstallIdentityRequest("", "");
        hsm.On((GetIdentityRequestsRequest _) => new GetIdentityRequestsReply(request));
        hsm.On((RequestMembershipRequest _) => new RequestMembershipReply(ApplicationOf(hsm.Deployed)));
        hsm.On((GetCertificatesRequest _) => new GetCertificatesReply("", "", identity.Owner, identity.Manufacturer, "", "anchor"));
        hsm.On<InstallIdentityRequest, InstallIdentityReply>(asked =>
        {
            identity = asked;
            _calls.Add("certify");
            return new();
        });
        hsm.On<JoinRequest, JoinReply>(asked =>
        {
            _calls.Add($"join {asked.Admission.Span[0]}");
            hsm.Enter(HsmState.Active);
            return new();
        });
        return hsm;
    }

    private string Command(string name, params string[] options) => OwnCommand.In(_machine.Layout, name, options);

    private Task AddAsync(NewHsm wanted, WireAdminWord[] admins) => Addition.AddAsync(null, wanted, default, admins, ["--ceremony", "roots"], Cancel);

    private Task<(HsmRecord Hsm, string File, string Sha256)> EnrollAsync(
        string? root,
        string[]? options = null,
        bool withServers = false,
        (string Name, string Value)[]? given = null
    ) => Addition.EnrollAsync(_machine.Cluster.Id, root, () => Wanted, Sent, Cancel, options, withServers, given);
}

using System.Security.Cryptography;
using System.Text;
using Strongroom.Client;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Init;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Setup.Init;

public sealed class ClusterAdminsTests : IAsyncDisposable
{
    private readonly ScriptedServingHsm _site = new();
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly List<string> _prompts = [];
    private readonly ClusterAdmins _admins;

    public ClusterAdminsTests()
    {
        var answers = new InitAnswers
        {
            Admins = ["ann", "ben", "cy"],
            AdminKeys = Directory.CreateDirectory(_site.Folder.PathOf("keys")).FullName,
            PasswordFiles = new() { ["ann"] = "of-ann", ["ben"] = "of-ben" },
        };
        _admins = new(new(_site.Layout), _site.Cluster, answers, Ask, _site.Folder);
        Array.ForEach(answers.Admins, admin => File.WriteAllText(_admins.KeyFileOf(admin), _key.ExportPkcs8PrivateKeyPem()));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        _admins.Dispose();
        _key.Dispose();
        await _site.DisposeAsync();
    }

    [Theory]
    [InlineData(0UL, "ann:of-ann")]
    [InlineData(2UL, "ann:of-ann ben:of-ben")]
    public async Task Credentials_are_those_of_as_many_admins_as_the_cluster_quorum_needs(ulong quorum, string expected)
    {
        _site.Hsm.On((GetQuorumSettingsRequest _) => new GetQuorumSettingsReply(3, 3, quorum, 0, 0));

        var words = await _admins.GetCredentialsAsync(_site.Admin, Cancel);

        Assert.Equal(expected, string.Join(' ', words.Select(word => $"{word.User}:{Encoding.UTF8.GetString(word.Password.Span)}")));
        Assert.Equal(words.Select(word => $"Password of the admin {word.User} False"), _prompts);
    }

    [Theory]
    [InlineData(2UL, 2UL, 2UL, "")]
    [InlineData(1UL, 2UL, 2UL, "OfAdmins 2")]
    [InlineData(2UL, 1UL, 2UL, "OfAdmins 2")]
    [InlineData(2UL, 2UL, 3UL, "OfAdmins 2")]
    public async Task Approvals_are_set_when_any_service_differs(ulong user, ulong quorum, ulong cluster, string calls)
    {
        _site.Hsm.On((GetQuorumSettingsRequest _) => new GetQuorumSettingsReply(user, quorum, cluster, 0, 0));
        _site.Note((SetQuorumValueRequest asked) => $"{(QuorumService)asked.Service} {asked.Value}", new SetQuorumValueReply());

        await _admins.RequireApprovalsAsync(_site.Admin, Cancel);

        Assert.Equal(calls, _site.Calls);
    }

    [Fact]
    public async Task Change_that_waits_is_approved_by_enough_admins_and_repeated()
    {
        var request = new WirePendingRequest(2, "own", 100, "create dan", "", "", "", 2, false);
        var digest = OperationTexts.Digest(_site.Cluster.Cluster, "own", 100, "create dan");
        _site.Hsm.On((ListRequestsRequest _) => new ListRequestsReply([request with { Id = "other", Acts = "delete eve" }, request]));
        _site.Hsm.On<ApproveRequestRequest, ApproveRequestReply>(asked =>
        {
            _site.Note($"{asked.User} approves {asked.Id} {IsSigned(digest, asked.Signature)}");
            request = request with { Missing = request.Missing - 1 };
            return new(request);
        });

        await _admins.ChangeAsync(_site.Admin, ChangeAsync, Cancel);

        Assert.Equal("change; ann approves own True; ben approves own True; change", _site.Calls);

        Task ChangeAsync()
        {
            _site.Note("change");
            var cause = $"request 2 (code {OperationTexts.Code(request.Acts)}) waits";
            return request.Missing == 0 ? Task.CompletedTask : Task.FromException(new HsmRefusedException("", Ckr.FunctionRejected, cause));
        }
    }

    [Fact]
    public async Task Change_passes_on_any_other_refusal()
    {
        var refusal = new HsmRefusedException("", Ckr.FunctionRejected, "the user exists");

        Assert.Same(refusal, await Record.ExceptionAsync(() => _admins.ChangeAsync(_site.Admin, () => Task.FromException(refusal), Cancel)));
    }

    [Fact]
    public async Task Only_named_admins_without_a_registered_key_register_their_existing_one()
    {
        _site.AddUser("ann", Role.Admin, approves: true);
        _site.AddUser("ben", Role.Admin);
        _site.AddUser("cy");
        _site.AddUser("dan", Role.Admin);
        byte[] challenge = [7];
        _site.Hsm.On((AttachRequest asked) => new AttachReply(asked.Ticket is { Length: > 0 }));
        _site.Note((LoginRequest asked) => $"{(UserType)asked.UserType} {Encoding.UTF8.GetString(asked.Pin.Span)}", new LoginReply(new byte[1], 3600));
        _site.Hsm.On((BeginQuorumRegistrationRequest _) => new BeginQuorumRegistrationReply(challenge));
        _site.Note(
            (RegisterQuorumKeyRequest asked) => $"register {asked.Challenge.Span[0]} {IsSigned(SHA256.HashData(challenge), asked.Signature)}",
            new RegisterQuorumKeyReply()
        );

        await _admins.RegisterKeysAsync(_site.Admin, Cancel);

        Assert.Equal("So ben:of-ben; register 7 True", _site.Calls);
        Assert.Equal($"ben signs approvals with {_admins.KeyFileOf("ben")}", _site.Printed);
    }

    [Fact]
    public async Task Admin_without_a_key_gets_one_under_their_password()
    {
        File.Delete(_admins.KeyFileOf("ben"));
        _site.AddUser("ben", Role.Admin);
        _site.Hsm.On((AttachRequest asked) => new AttachReply(asked.Ticket is { Length: > 0 }));
        _site.Hsm.On((LoginRequest _) => new LoginReply(new byte[1], 3600));
        _site.Hsm.On((BeginQuorumRegistrationRequest _) => new BeginQuorumRegistrationReply(new byte[1]));
        _site.Note((RegisterQuorumKeyRequest _) => "register", new RegisterQuorumKeyReply());

        await _admins.RegisterKeysAsync(_site.Admin, Cancel);

        Assert.Equal("register", _site.Calls);
        Assert.Equal("Password of the admin ben False", Assert.Single(_prompts));
        Assert.Contains("BEGIN ENCRYPTED PRIVATE KEY", await File.ReadAllTextAsync(_admins.KeyFileOf("ben"), Cancel));
    }

    [Fact]
    public async Task Admin_with_a_second_factor_signs_with_a_key_that_has_its_own_passphrase()
    {
        var (file, challenge) = (_admins.KeyFileOf("ann"), SHA256.HashData("challenge"u8));
        var protection = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000);
        await File.WriteAllTextAsync(file, _key.ExportEncryptedPkcs8PrivateKeyPem("typed"u8, protection), Cancel);
        _site.AddUser("ann", Role.Admin, multiFactor: true);
        _site.Hsm.On((AttachRequest asked) => new AttachReply(asked.Ticket is { Length: > 0 }));
        _site.Hsm.On((BeginMfaLoginRequest _) => new BeginMfaLoginReply(challenge));
        _site.Note(
            (LoginWithMfaRequest asked) => $"{Encoding.UTF8.GetString(asked.Pin.Span)} {IsSigned(challenge, asked.Signature)}",
            new LoginWithMfaReply(new byte[1], 3600)
        );

        await using var client = await _admins.LoginAsync("ann", Cancel);

        Assert.Equal("ann:of-ann True", _site.Calls);
        Assert.Equal($"Password of the admin ann False; Passphrase of {file} False", string.Join("; ", _prompts));
    }

    private bool IsSigned(byte[] digest, ReadOnlyMemory<byte> signature) => _key.VerifyHash(digest, signature.ToArray(), DSASignatureFormat.Rfc3279DerSequence);

    private byte[][] Ask(string? file, string prompt, bool isNew)
    {
        _prompts.Add($"{prompt} {isNew}");
        return [Encoding.UTF8.GetBytes(file ?? "typed")];
    }
}

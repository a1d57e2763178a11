using System.Diagnostics;
using System.Formats.Cbor;
using System.Text;
using Strongroom.AdminCli.Approvals;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Approvals;

/// <summary><c>strongroom approve</c> without an HSM. Keys and checks are those of the openssl program.</summary>
public sealed class SigningRequestTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task New_signature_replaces_only_that_of_the_same_user_in_the_same_role()
    {
        var file = await WriteAsync(Data("alice"));
        Sh("openssl ecparam -name prime256v1 -genkey >key");
        using var key = ApprovalKeyFile.Open(_folder["key"]);
        var useOfKey = new ApprovalRequest("cluster", "hsm", QuorumService.KeyUsage, Role.CryptoUser, "alice", 5);

        SigningRequest.Read(file).Sign("BOB", key);
        new SigningRequest(file, new byte[32], useOfKey, isRegistration: false).Sign("bob", key);
        await File.AppendAllTextAsync(file, $"{new string(' ', 500)}\n", TestContext.Current.CancellationToken);
        SigningRequest.Read(file).Sign("bob", key);

        var signatures = QuorumTokenFile.Read(file)["signatures"]!.AsArray().Select(entry => $"{entry!["role"]} {entry["username"]}");
        Assert.Equal("crypto-user bob, admin bob", string.Join(", ", signatures));
        Assert.Equal(QuorumTokenFile.Format(QuorumTokenFile.Read(file)).Length, new FileInfo(file).Length);
        Assert.Throws<RefusalException>(() => new SignedText(_folder["empty"], ""));
    }

    [Theory]
    [InlineData("openssl genrsa -traditional 2048", "-pkeyopt digest:sha256")]
    [InlineData("openssl genrsa -aes256 -passout pass:of-the-key 2048", "-pkeyopt digest:sha256")]
    [InlineData("openssl ecparam -name prime256v1 -genkey", "")]
    [InlineData("openssl genpkey -algorithm ed25519 -aes256 -pass pass:of-the-key", "-rawin")]
    public async Task Openssl_verifies_the_signature_of_every_kind_of_key(string makeKey, string options)
    {
        var file = await WriteAsync(Data("alice"));
        Sh($"{makeKey} >bob.key; openssl pkey -in bob.key -passin pass:of-the-key -pubout -out bob.pub");
        using (var key = ApprovalKeyFile.Open(_folder["bob.key"], () => [Encoding.UTF8.GetBytes("wrong"), Encoding.UTF8.GetBytes("of-the-key")]))
        {
            SigningRequest.Read(file).Sign("bob", key);
        }

        var approval = Assert.Single(QuorumTokenFile.ReadApproved(file).Approvals);
        Assert.Equal(("bob", (ulong)Role.Admin), (approval.User, approval.Role));
        File.WriteAllBytes(_folder["signature"], approval.Signature.ToArray());
        File.WriteAllBytes(_folder["value"], QuorumTokenFile.Bytes(QuorumTokenFile.Read(file), "token", file));
        Sh($"openssl pkeyutl -verify -pubin -inkey bob.pub -in value -sigfile signature {options}");
    }

    [Fact]
    public void Openssl_verifies_the_signature_of_a_text()
    {
        Sh("openssl ecparam -name prime256v1 -genkey >key; openssl pkey -in key -pubout -out pub");
        using var key = ApprovalKeyFile.Open(_folder["key"]);

        new SignedText(_folder["signature"], "remove hsm-abcdefghijk").Sign(key);

        Sh("printf 'remove hsm-abcdefghijk' | openssl dgst -sha256 -verify pub -signature signature");
        Assert.Throws<RefusalException>(() => new SignedText(_folder["key"], "remove hsm-abcdefghijk"));
        Assert.Throws<RefusalException>(() => new SignedText(_folder["other"], "hidden\rshown"));
    }

    [Fact]
    public async Task Concurrent_signatures_are_all_saved_in_the_file()
    {
        var file = await WriteAsync(Data("alice"));
        Sh("openssl ecparam -name prime256v1 -genkey >key");
        string[] admins = ["alice", "bob", "carol", "dave", "erin", "frank"];
        await Task.WhenAll(
            admins.Select(admin =>
                Task.Run(() =>
                {
                    using var key = ApprovalKeyFile.Open(_folder["key"]);
                    SigningRequest.Read(file).Sign(admin, key);
                })
            )
        );
        Assert.Equal(admins, QuorumTokenFile.ReadApproved(file).Approvals.Select(approval => approval.User).Order());
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Read_waits_while_another_approver_writes_the_file()
    {
        var file = await WriteAsync(Data("alice"));
        Task<SigningRequest> reading;
        using (new FileStream(file, FileMode.Open, FileAccess.ReadWrite, FileShare.None))
        {
            reading = Task.Run(() => SigningRequest.Read(file));
            await Task.WhenAny(reading, RealTime.PassAsync(200));
            Assert.False(reading.IsCompleted);
        }

        Assert.NotNull(await reading);
    }

    [Fact]
    public async Task A_file_that_shows_one_operation_and_signs_another_is_refused()
    {
        var file = await WriteAsync(Data("alice"));
        var changed = QuorumTokenFile.Read(file);
        changed["approval_data"] = Convert.ToBase64String(Data("mallory"));
        await QuorumTokenFile.WriteAsync(file, changed, TestContext.Current.CancellationToken);
        Assert.Contains("was changed", Assert.Throws<InvalidDataException>(() => SigningRequest.Read(file)).Message, StringComparison.Ordinal);

        // The same as a registration, which would be shown as such.
        var registration = QuorumTokenFile.Unsigned(System.Security.Cryptography.SHA256.HashData(Data("mallory")), Data("mallory"));
        await QuorumTokenFile.WriteAsync(file, registration, TestContext.Current.CancellationToken);
        Assert.Contains("was changed", Assert.Throws<InvalidDataException>(() => SigningRequest.Read(file)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Signature_of_a_login_or_a_registration_is_stored_in_its_token(bool isRegistration)
    {
        var challenge = new byte[32];
        var value = System.Security.Cryptography.SHA256.HashData(challenge);
        var token = isRegistration ? QuorumTokenFile.Unsigned(value, challenge) : QuorumTokenFile.Unsigned(value);
        await QuorumTokenFile.WriteAsync(_folder["token"], token, TestContext.Current.CancellationToken);
        Sh("openssl ecparam -name prime256v1 -genkey >key");
        using var key = ApprovalKeyFile.Open(_folder["key"]);

        SigningRequest.Read(_folder["token"]).Sign("bob", key);

        var signed = QuorumTokenFile.Read(_folder["token"]);
        Assert.Null(signed["signatures"]);
        File.WriteAllBytes(_folder["signature"], Convert.FromBase64String((string)signed["tokens"]![0]!["signed"]!));
        File.WriteAllBytes(_folder["value"], value);
        Sh("openssl pkeyutl -verify -inkey key -in value -sigfile signature");
    }

    [Fact]
    public async Task Registration_is_refused_when_its_value_is_not_the_hash_of_its_challenge()
    {
        var registration = QuorumTokenFile.Unsigned(new byte[32], new byte[32]);
        await QuorumTokenFile.WriteAsync(_folder["token"], registration, TestContext.Current.CancellationToken);

        var refusal = Assert.Throws<InvalidDataException>(() => SigningRequest.Read(_folder["token"]));

        Assert.Contains("was changed", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Login_with_a_value_of_another_size_is_refused()
    {
        await QuorumTokenFile.WriteAsync(_folder["token"], QuorumTokenFile.Unsigned(new byte[31]), TestContext.Current.CancellationToken);

        Assert.Contains("has 31 bytes", Assert.Throws<InvalidDataException>(() => SigningRequest.Read(_folder["token"])).Message, StringComparison.Ordinal);
    }

    private async Task<string> WriteAsync(byte[] approvalData)
    {
        await QuorumTokenFile.WriteAsync(_folder["token"], QuorumTokenFile.New("user-management", approvalData), TestContext.Current.CancellationToken);
        return _folder["token"];
    }

    // As an HSM writes it.
    private static byte[] Data(string user)
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(8);
        writer.WriteInt32(1);
        writer.WriteTextString("cluster-abcdefghijk");
        writer.WriteTextString("hsm-abcdefghijk");
        writer.WriteInt32((int)QuorumService.User);
        writer.WriteInt32((int)Role.Admin);
        writer.WriteTextString(user);
        writer.WriteUInt64(0);
        writer.WriteByteString(new byte[16]);
        writer.WriteEndArray();
        return writer.Encode();
    }

    private void Sh(string command)
    {
        using var shell = Process.Start(
            new ProcessStartInfo("bash", ["-ec", command])
            {
                WorkingDirectory = _folder.Path,
                RedirectStandardError = true,
                RedirectStandardOutput = true,
            }
        )!;
        var said = shell.StandardError.ReadToEnd();
        shell.WaitForExit();
        Assert.True(shell.ExitCode == 0, said);
    }
}

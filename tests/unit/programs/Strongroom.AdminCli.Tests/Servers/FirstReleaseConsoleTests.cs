using System.Security.Cryptography;
using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Migrations;
using Strongroom.WebConsole.Logins;

namespace Strongroom.AdminCli.Tests.Servers;

/// <summary>The files of release 0.1 in a deployment without a KMS.</summary>
public sealed class FirstReleaseConsoleTests : IDisposable
{
    private const string Password = "three unrelated words";

    private readonly TemporaryDirectory _folder = new();
    private readonly Layout _layout;
    private readonly EndpointFiles _files;

    public FirstReleaseConsoleTests()
    {
        _layout = new Layout(_folder.Path);
        _files = new EndpointFiles(_layout);
        Directory.CreateDirectory(_files.Folder);
        Seal("identities", """{"format":1,"accounts":["111122223333"],"users":[]}""");
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Console_password_works_and_its_code_works_once()
    {
        var (salt, key, clock) = (new byte[16], Totp.NewKey(), new TestClock());
        var hash = Rfc2898DeriveBytes.Pbkdf2(Password, salt, 210_000, HashAlgorithmName.SHA512, 32);
        Seal(
            "console-logins",
            $$"""
            {"format":1,"logins":[{"user_id":"AIDA1","salt":"{{Convert.ToBase64String(salt)}}","iterations":210000,"hash":"{{Convert.ToBase64String(hash)}}",
            "totp_key":"{{Convert.ToBase64String(key)}}","last_step":0,"failures":0,"failed":"0001-01-01T00:00:00+00:00"}]}
            """
        );
        await DirectoryMigrations.RunAsync(_layout, TestContext.Current.CancellationToken);
        var (logins, code) = (new PasswordLogins(_layout, clock), Totp.CodeOf(key, Totp.StepOf(clock.Now)));

        Assert.Equal((true, false), (logins.Check("AIDA1", Password, code), logins.Check("AIDA1", Password, code)));
    }

    private void Seal(string name, string json)
    {
        using var root = ServerRoot.OpenOrCreate(Path.Combine(_files.Folder, "root.key"));
        File.WriteAllBytes(Path.Combine(_files.Folder, name + ".sealed"), root.Seal(name, Encoding.UTF8.GetBytes(json)));
    }
}

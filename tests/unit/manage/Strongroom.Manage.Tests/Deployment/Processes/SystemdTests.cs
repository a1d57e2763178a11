using System.Net.Sockets;
using System.Text;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class SystemdTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly Dictionary<string, string> _variables = [];

    private Systemd Service => new(name => _variables.GetValueOrDefault(name));

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false, false, false, null)]
    [InlineData(false, true, false, "credentials")]
    [InlineData(false, true, true, null)]
    [InlineData(true, true, false, "decrypted")]
    [InlineData(true, true, true, "decrypted")]
    public void Decrypted_passphrase_comes_first_and_a_replaced_credential_is_ignored(bool isDecrypted, bool hasCredential, bool isReplaced, string? expected)
    {
        Provide("STRONGROOM_DECRYPTED", "decrypted", isDecrypted ? "passphrase" : "other");
        Provide("CREDENTIALS_DIRECTORY", "credentials", hasCredential ? "passphrase" : "other");
        _variables["STRONGROOM_ENCRYPTED"] = isReplaced ? "/etc/strongroom.cred" : "";

        Assert.Equal(expected, Path.GetFileName(Path.GetDirectoryName(Service.PassphraseFile)));
    }

    [Fact]
    public void Fault_of_the_decryption_becomes_one_line()
    {
        Assert.Null(Service.PassphraseFault);

        Provide("STRONGROOM_DECRYPTED", "decrypted", "fault");

        Assert.Equal("first second", Service.PassphraseFault);
    }

    [Fact]
    public void Empty_variables_count_as_unset()
    {
        _variables["CREDENTIALS_DIRECTORY"] = _variables["NOTIFY_SOCKET"] = _variables["JOURNAL_STREAM"] = "";
        Service.NotifyReady("nobody listens");
        Assert.False(Service.HasCredentialFolder || Service.Listens || Service.PrintsToJournal);

        _variables["CREDENTIALS_DIRECTORY"] = _folder.Path;
        Assert.True(Service.HasCredentialFolder);
    }

    [Fact]
    public void Ready_message_has_the_status_in_one_line()
    {
        Service.NotifyReady("nobody listens");
        Assert.False(Service.Listens);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        var name = $"strongroom-test-{Guid.NewGuid():N}"; // A path in the temporary folder may be too long for a socket.
        socket.Bind(new UnixDomainSocketEndPoint($"\0{name}"));
        socket.Blocking = false;
        _variables["NOTIFY_SOCKET"] = $"@{name}";

        Service.NotifyReady("sealed\nMAINPID=1");

        var message = new byte[100];
        Assert.Equal("READY=1\nSTATUS=sealed MAINPID=1", Encoding.UTF8.GetString(message, 0, socket.Receive(message)));
        Assert.True(Service.Listens);
    }

    [Fact]
    public void Inherited_variable_does_not_make_another_output_the_journal()
    {
        _variables["JOURNAL_STREAM"] = "8:0";

        Assert.False(Service.PrintsToJournal);
    }

    private void Provide(string variable, string folder, string file)
    {
        _variables[variable] = Directory.CreateDirectory(_folder[folder]).FullName;
        File.WriteAllText(Path.Combine(_folder[folder], file), "first\nsecond\n");
    }
}

using System.Net;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Files;

namespace Strongroom.AdminCli.Tests.Terminal;

/// <summary>
/// Runs each command that lists, exports, verifies or unseals on a stopped machine whose cluster may have other machines. None can give a whole answer there,
/// unless it reads only this machine's own facts.
/// </summary>
[Collection(typeof(AloneInProcess))]
public sealed class HalfAnswerTests : IDisposable
{
    private const int Whole = 0;
    private const int Refused = 1;
    private const int Incomplete = 2;
    private const string Admin = "--as admin --as-password-file password";

    private static readonly string[] Verbs = ["list", "export", "verify", "unseal"];

    private static readonly (string Command, string Options, int Code)[] Rows =
    [
        ("admin list", "", Refused),
        ("app list", "", Refused),
        ("audit list", Admin, Refused),
        ("audit receiver list", "", Incomplete),
        ("backup list", "", Refused),
        ("backup repository list", "", Incomplete),
        ("backup verify", Admin, Refused),
        ("certificate list", "", Incomplete),
        ("cluster certificate export", "--out certificates", Refused),
        ("cluster list", "", Incomplete),
        ("endpoint cors list", "", Incomplete),
        ("endpoint proxy-protocol list", "", Incomplete),
        ("host list", "", Whole), // Each machine has its own pool.
        ("hsm list", "", Incomplete),
        ("iam access-key list", "", Incomplete),
        ("iam account list", "", Incomplete),
        ("iam group list", "", Incomplete),
        ("iam oidc-provider list", "", Incomplete),
        ("iam policy list", "", Incomplete),
        ("iam role list", "", Incomplete),
        ("iam user list", "", Incomplete),
        ("job list", "", Refused),
        ("kmip client list", "", Refused),
        ("kmip object list", "", Refused),
        ("kmip scope list", "", Refused),
        ("kms address export", $"--out address {Admin}", Refused),
        ("kms domain-key list", Admin, Refused),
        ("kms key export", "alias/key --address-file password --out key", Refused),
        ("kms partner list", Admin, Refused),
        ("kms server list", Admin, Refused),
        ("machine list", "", Refused),
        ("setting list", Admin, Refused),
        ("trail list", "", Incomplete),
        ("trail verify", "", Refused),
        ("unseal", "", Refused),
        ("usage show", "", Incomplete),
        ("user list", "", Refused),
        ("vault secret list", "", Refused),
        ("vault token list", "", Refused),
        ("xks credential list", "", Refused),
        ("xks key-store list", "", Refused),
    ];

    private readonly TemporaryDirectory _folder = new();

    public HalfAnswerTests()
    {
        var layout = new Layout(_folder.Path);
        layout.Create();
        File.WriteAllText(_folder["password"], "password1");
        File.WriteAllText(
            layout.DeploymentFile,
            """
            {"format": 1, "clusters": [{"cluster": "cluster-aaaaaaaaaaa", "mode": "FIPS", "created": "2020-01-02T03:04:05Z",
             "etcd": [{"name": "etcd-a", "address": "127.0.0.2"}]}],
             "hsms": [{"hsm": "hsm-aaaaaaaaaaa", "cluster": "cluster-aaaaaaaaaaa", "address": "127.0.0.2", "root_of_trust": "file", "zone": "a"}]}
            """
        );
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback, port: 1, plainHttp: true);
        var state = Directory.CreateDirectory(layout.Hsm(DeploymentFile.Read(layout).Hsms[0].Id)).FullName;
        HsmPlace.Keep(state, [new("hsm-bbbbbbbbbbb", "127.0.0.3", Port: 1, "b")]);
    }

    public static TheoryData<string, string, int> Commands => [.. Rows];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Each_command_that_lists_exports_verifies_or_unseals_has_a_row()
    {
        var commands = RealCommands.Visible.Where(command => Verbs.Contains(command.Value.Name)).Select(command => command.Key);

        Assert.Empty(commands.Except(Rows.Select(row => row.Command)));
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task Half_an_answer_says_so_and_never_exits_with_0(string command, string options, int code)
    {
        Assert.Empty(RealCommands.Parse($"{command} {options}".Split(' ', StringSplitOptions.RemoveEmptyEntries)).Errors);

        var printed = await Printed.RunAsync(_folder.Path, $"{command} {options}");

        Assert.True(printed.Code == code, printed.Text);
        Assert.Equal(code == Whole, printed.Errors is "");
    }

    [Theory]
    [InlineData("hsm-aaaaaaaaaaa", Incomplete, "may be incomplete")]
    [InlineData("hsm-zzzzzzzzzzz", Refused, "can't tell whether the entry exists")]
    public async Task Show_fails_like_its_list(string hsm, int code, string cause)
    {
        var printed = await Printed.RunAsync(_folder.Path, $"hsm show {hsm}");

        Assert.Equal(code, printed.Code);
        Assert.Contains(cause, printed.Errors, StringComparison.Ordinal);
    }
}

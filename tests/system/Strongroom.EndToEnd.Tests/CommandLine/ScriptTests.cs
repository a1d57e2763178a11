namespace Strongroom.EndToEnd.Tests.CommandLine;

/// <summary>Calls of ./strongroom that change nothing: help, refused arguments, and its message on a machine without the SDK.</summary>
public sealed class ScriptTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public static TheoryData<string> Commands =>
        new(
            "",
            "quickstart",
            "init",
            "approve",
            "up",
            "stop",
            "status",
            "logs",
            "ceremony",
            "ceremony create",
            "ceremony certify",
            "ceremony change-passphrase",
            "cluster",
            "cluster create",
            "cluster csr show",
            "cluster certificate export",
            "cluster initialize",
            "cluster activate",
            "cluster list",
            "cluster delete",
            "unseal",
            "backup",
            "backup create",
            "restore",
            "store accept",
            "hsm enroll",
            "hsm admit",
            "hsm join",
            "hsm set-address",
            "root-of-trust set",
            "hsm zeroize",
            "shares create",
            "user create",
            "user list",
            "user delete",
            "user change-password",
            "endpoint",
            "endpoint enable",
            "iam",
            "iam account create",
            "iam user create",
            "iam user delete",
            "iam access-key",
            "iam access-key create",
            "iam access-key delete",
            "iam policy create",
            "iam policy delete"
        );

    [Theory]
    [MemberData(nameof(Commands))]
    public void Help_ends_with_an_example_of_the_same_command(string command)
    {
        var help = Run([.. command.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--help"]).MustSucceed().Output;

        Assert.Contains("Example:\n  strongroom " + command, help, StringComparison.Ordinal);
    }

    [Fact]
    public void Passwords_cannot_be_given_as_arguments()
    {
        foreach (var command in Commands.Select(row => row.Data))
        {
            Assert.DoesNotMatch(
                "--(password|pin|code|passphrase)(?!-file|-stdin)[ =]",
                Run([.. command.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--help"]).Output
            );
        }
    }

    [Fact]
    public void An_unknown_command_is_an_error() => Run("frobnicate").MustFail("frobnicate");

    [Fact]
    public void Directory_that_is_not_a_deployment_is_named_and_not_created()
    {
        var missing = _scratch["nothing"];

        Run("up", "--dir", missing).MustFail("quickstart --dir " + missing);
        Assert.False(Directory.Exists(missing));
    }

    [Fact]
    public void Script_says_where_to_get_the_SDK_when_it_is_missing()
    {
        foreach (var tool in (string[])["bash", "dirname", "readlink", "env", "tr"])
        {
            File.CreateSymbolicLink(_scratch[tool], $"/usr/bin/{tool}");
        }

        var failed = Programs
            .Run(Script, ["quickstart", "--dir", _scratch["dir"]], new Dictionary<string, string> { ["PATH"] = _scratch.Folder })
            .MustFail("Microsoft's .NET download page");
        Assert.Contains("dotnet-sdk-11.0", failed.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void Script_does_not_build_when_nothing_changed()
    {
        Run("--version").MustSucceed();
        var built = LastBuilt();

        var again = Run("--version").MustSucceed();

        Assert.Equal(built, LastBuilt());
        Assert.DoesNotContain("built", again.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void Compiler_server_does_not_hold_the_build_lock_after_the_build()
    {
        var build = $$"""
            root='{{_scratch.Folder}}'; . '{{Programs.Repository}}/tools/build.sh'
            is_built() { false; }
            build_programs() { sleep 600 >/dev/null 2>&1 & server=$!; echo "$server" >"$root/server"; }
            # The server has a copy of the lock between its fork and its exec, so flock may have to wait.
            build_if_needed && flock --wait 60 "$root/artifacts/build.lock" true; code=$?
            kill "$(cat "$root/server")"; exit $code
            """;

        Programs.Run("bash", ["-c", build]).MustSucceed();
    }

    public void Dispose() => _scratch.Dispose();

    private static DateTime LastBuilt() => File.GetLastWriteTimeUtc(Path.Combine(Programs.Repository, "artifacts", "strongroom", ".built"));

    private static string Script => Path.Combine(Programs.Repository, "strongroom");

    private static Finished Run(params string[] arguments) => Programs.Run(Script, arguments);
}

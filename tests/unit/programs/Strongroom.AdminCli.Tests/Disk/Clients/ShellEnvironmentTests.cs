using Strongroom.Deployment;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.AdminCli.Tests.Disk.Clients;

/// <summary>These files name the PKCS#11 library, which only this project has beside its tests.</summary>
public sealed class ShellEnvironmentTests
{
    [Theory]
    [InlineData(null, "")]
    [InlineData("web:a b", "export STRONGROOM_PIN='web:a b'\nexport CLOUDHSM_PIN=\"$STRONGROOM_PIN\"\nexport CLOUDHSM_ROLE=crypto-user\n")]
    public void Write_exports_the_cluster_and_keeps_the_pin_from_applications(string? pin, string login)
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder["it's"]);
        Write(layout.Root, "client/strongroom-pkcs11.json", "{}");

        ShellEnvironment.Write(layout, "my label", pin, ["export OWN=1"]);

        Assert.EndsWith(
            $"""
            export STRONGROOM_PKCS11_MODULE={ShellWord.Quote(InstalledPrograms.Pkcs11Module)}
            export STRONGROOM_PKCS11_CONFIG={ShellWord.Quote(ClientConfiguration.PathIn(layout))}
            export STRONGROOM_CLI_CONFIG="$STRONGROOM_PKCS11_CONFIG"
            export STRONGROOM_TOKEN_LABEL='my label'
            {login}export OWN=1
            if [ -r "$STRONGROOM_DIR/endpoint/env" ]; then . "$STRONGROOM_DIR/endpoint/env"; fi

            """,
            File.ReadAllText(layout.EnvironmentFile),
            StringComparison.Ordinal
        );
        Assert.Equal(layout.Root, ShellEnvironment.FindRoot(layout));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(layout.EnvironmentFile));
        Assert.DoesNotContain("web:a b", File.ReadAllText(Path.Combine(layout.Client, "env")), StringComparison.Ordinal);
        var ofApplications = File.ReadAllLines(Path.Combine(layout.Client, "env"));
        Assert.Contains($"export STRONGROOM_TOKEN_LABEL={ShellWord.Quote(ClientFiles.TokenLabel)}", ofApplications);
    }

    [Fact]
    public void WritePaths_updates_the_file_of_an_earlier_release_once_and_keeps_other_lines()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        Write(layout.Root, "env", "# Written by strongroom 0.1\nexport STRONGROOM_DIR=/old\nexport STRONGROOM_PKCS11_CONFIG=/old/c\nexport OWN=1\n");
        Write(layout.Root, "client/env", "outdated");

        ShellEnvironment.WritePaths(layout);
        ShellEnvironment.WritePaths(layout);

        string[] expected =
        [
            $"# Written by strongroom. Use it with: . {ShellWord.Quote(layout.EnvironmentFile)}",
            .. ShellEnvironment.FirstLines(layout).SkipLast(1),
            $"export STRONGROOM_PKCS11_CONFIG={ShellWord.Quote(ClientConfiguration.PathIn(layout))}",
            "export OWN=1",
        ];
        Assert.Equal(expected, File.ReadAllLines(layout.EnvironmentFile));
        Assert.False(File.Exists(folder["client/env"]));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Env_of_applications_has_only_the_services_that_exist(bool hasCluster, bool hasEndpoint)
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        var configuration = $$"""{"clusters":[{"label":"own","learned_file":"{{folder["client/learned.json"]}}"}]}""";
        Write(layout.Root, "client/env", "outdated");
        Write(layout.Root, hasCluster ? "client/strongroom-pkcs11.json" : "other", configuration);
        if (hasEndpoint)
        {
            new EndpointFiles(layout).CreateFolder();
            new EndpointFiles(layout).Write(new(1, "127.0.0.1", 7, "xx-test-1", PlainHttp: false));
        }

        ApplicationEnvironment.Write(layout);

        var file = folder["client/env"];
        var lines = IfPresent.ReadLines(file);
        Assert.Equal(hasCluster || hasEndpoint, File.Exists(file) && File.GetUnixFileMode(file) == PrivateFile.Everyone);
        Assert.DoesNotContain("outdated", lines);
        Assert.Equal(hasCluster, lines.Contains("export STRONGROOM_TOKEN_LABEL=own"));
        Assert.Equal(hasEndpoint, lines.Contains("export AWS_ENDPOINT_URL=https://127.0.0.1:7") && lines.Contains("export AWS_REGION=xx-test-1"));
    }

    [Fact]
    public void Move_is_found_in_the_env_and_keeps_paths_beside_the_former_place()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        string[] names = ["init.json", "journal.json", "strongroom.json"];
        Array.ForEach(names, name => Write(layout.Root, name, """["/old/a", "/older/a", "/old"]"""));
        Write(layout.Root, "env", "export STRONGROOM_DIR=/old\n");
        Directory.CreateDirectory(folder["client"]);

        new FolderMove(layout).CorrectPaths();

        Assert.All(names, name => Assert.Equal($"[\"{layout.Root}/a\", \"/older/a\", \"{layout.Root}\"]", File.ReadAllText(folder[name])));
        Assert.Equal(layout.Root, ShellEnvironment.FindRoot(layout));
    }

    [Fact]
    public void WritePaths_needs_no_env_and_updates_the_library_although_the_endpoint_is_damaged()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        ShellEnvironment.WritePaths(layout);
        Assert.False(File.Exists(layout.EnvironmentFile));
        Write(layout.Root, "env", "export STRONGROOM_DIR=/old\nexport STRONGROOM_PKCS11_MODULE=/old/library.so\n");
        Write(layout.Root, "endpoint/endpoint.json", "{");

        ShellEnvironment.WritePaths(layout);

        var expected = $"export STRONGROOM_PKCS11_MODULE={ShellWord.Quote(InstalledPrograms.Pkcs11Module)}";
        Assert.Equal(expected, File.ReadAllLines(layout.EnvironmentFile)[^1]);
    }

    [Fact]
    public void Write_keeps_the_mode_on_a_client_and_never_sources_a_file_of_the_user_of_the_servers()
    {
        const UnixFileMode Chosen = PrivateFile.OwnerOnly | UnixFileMode.GroupRead;
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        Array.ForEach(["installed.json", "env", "client/env"], name => Write(layout.Root, name, ""));
        File.SetUnixFileMode(layout.EnvironmentFile, Chosen);
        Directory.CreateDirectory(layout.Servers);

        ShellEnvironment.Write(layout, "label", pin: null);

        var lines = File.ReadAllLines(layout.EnvironmentFile);
        Assert.Contains("/endpoint-env", lines[^1], StringComparison.Ordinal);
        Assert.Equal(Chosen, File.GetUnixFileMode(layout.EnvironmentFile));
    }

    private static void Write(string root, string file, string text)
    {
        var path = Path.Combine(root, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}

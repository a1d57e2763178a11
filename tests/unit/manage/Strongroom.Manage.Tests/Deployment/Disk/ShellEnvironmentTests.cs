using System.Diagnostics;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class ShellEnvironmentTests
{
    [Theory]
    [InlineData("/plain/path")]
    [InlineData("with space")]
    [InlineData("it's $HOME `id` \"quoted\" \\ & ; | * ?")]
    [InlineData("")]
    [InlineData("ünïcode\nand a line")]
    public void A_quoted_word_reaches_the_shell_unchanged(string text)
    {
        using var shell = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", $"printf %s {ShellWord.Quote(text)}"]) { RedirectStandardOutput = true })!;

        Assert.Equal(text, shell.StandardOutput.ReadToEnd());
    }

    [Fact]
    public void LeaveSharedFolder_replaces_only_the_line_that_sources_the_servers_file()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        ShellEnvironment.UseProtectedEndpointFile(layout);
        Assert.False(File.Exists(layout.EnvironmentFile));
        const string Shared = """if [ -r "$STRONGROOM_DIR/endpoint/env" ]; then . "$STRONGROOM_DIR/endpoint/env"; fi""";
        File.WriteAllText(layout.EnvironmentFile, $"export A=1\n{Shared}\nexport B=2\n");

        ShellEnvironment.UseProtectedEndpointFile(layout);

        var own = Shared.Replace("endpoint/env", "endpoint-env", StringComparison.Ordinal);
        Assert.Equal($"export A=1\n{own}\nexport B=2\n", File.ReadAllText(layout.EnvironmentFile));
    }

    [Theory]
    [InlineData("cluster-bbbbbbbbbbb", "PIN= URL=")]
    [InlineData("cluster-aaaaaaaaaaa", "PIN=app:secret URL=")]
    public void Another_deployment_does_not_inherit_user_and_AWS_endpoint(string cluster, string left)
    {
        using var first = new TemporaryDirectory();
        using var second = new TemporaryDirectory();
        Write(first.Path, "client/strongroom-pkcs11.json", "cluster-aaaaaaaaaaa");
        Write(first.Path, "endpoint/env", $"export AWS_ENDPOINT_URL=https://first AWS_CA_BUNDLE={first.Path}/client/endpoint-ca.crt");
        Write(
            first.Path,
            "env",
            $"export STRONGROOM_DIR={first.Path}\nexport STRONGROOM_PIN=app:secret CLOUDHSM_PIN=app:secret\n. {first.Path}/endpoint/env\n"
        );
        Write(second.Path, "client/strongroom-pkcs11.json", cluster);
        Write(second.Path, "env", string.Join('\n', ShellEnvironment.FirstLines(new Layout(second.Path))) + "\n");

        using var shell = Process.Start(
            new ProcessStartInfo("/bin/sh", ["-euc", $". {first.Path}/env; . {second.Path}/env; echo \"PIN=${{CLOUDHSM_PIN:-}} URL=${{AWS_ENDPOINT_URL:-}}\""])
            {
                RedirectStandardOutput = true,
            }
        )!;

        Assert.Equal(left, shell.StandardOutput.ReadToEnd().Trim());
    }

    [Theory]
    [InlineData("AWS_ENDPOINT_URL_KMS=http://first AWS_ENDPOINT_URL_IAM=http://first", "KMS= IAM=")]
    [InlineData("AWS_ENDPOINT_URL_KMS=http://first", "KMS= IAM=http://own")]
    [InlineData("AWS_REGION=xx-central-1", "KMS=http://own IAM=http://own")]
    public void Another_deployment_does_not_inherit_the_endpoints_of_single_services(string exported, string left)
    {
        using var first = new TemporaryDirectory();
        using var second = new TemporaryDirectory();
        Write(first.Path, "endpoint/env", $"export {exported}");
        Write(first.Path, "env", $"export STRONGROOM_DIR={first.Path}\n. {first.Path}/endpoint/env\n");
        Write(second.Path, "env", string.Join('\n', ShellEnvironment.FirstLines(new Layout(second.Path))) + "\n");
        var script = $$"""
            AWS_ENDPOINT_URL_KMS=http://own AWS_ENDPOINT_URL_IAM=http://own
            . {{first.Path}}/env
            . {{second.Path}}/env
            echo "KMS=${AWS_ENDPOINT_URL_KMS:-} IAM=${AWS_ENDPOINT_URL_IAM:-}"
            """;

        using var shell = Process.Start(new ProcessStartInfo("/bin/sh", ["-euc", script]) { RedirectStandardOutput = true })!;

        Assert.Equal(left, shell.StandardOutput.ReadToEnd().Trim());
    }

    [Fact]
    public void IncludeEndpoint_sources_only_the_owners_file_once_the_servers_have_a_user()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        Write(layout.Root, "env", "export OWN=1\n");
        Write(layout.Root, "client/env", "outdated");
        ShellEnvironment.IncludeEndpoint(layout);
        Directory.CreateDirectory(layout.Servers);

        ShellEnvironment.IncludeEndpoint(layout);
        ShellEnvironment.IncludeEndpoint(layout);

        string[] expected = ["export OWN=1", """if [ -r "$STRONGROOM_DIR/endpoint-env" ]; then . "$STRONGROOM_DIR/endpoint-env"; fi"""];
        Assert.Equal(expected, File.ReadAllLines(layout.EnvironmentFile));
        Assert.False(File.Exists(folder["client/env"]));
    }

    [Theory]
    [InlineData("first", true)]
    [InlineData("second", false)]
    public void Only_the_same_deployment_keeps_the_variables_and_the_PATH_of_the_earlier_one(string next, bool areKept)
    {
        const string Names = """
            STRONGROOM_PKCS11_MODULE STRONGROOM_PKCS11_CONFIG STRONGROOM_CLI_CONFIG STRONGROOM_TOKEN_LABEL
            STRONGROOM_PIN CLOUDHSM_PIN CLOUDHSM_ROLE AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_REGION
            AWS_DEFAULT_REGION AWS_IGNORE_CONFIGURED_ENDPOINT_URLS AWS_ENDPOINT_URL AWS_ENDPOINT_URL_STS
            AWS_ENDPOINT_URL_CLOUDHSM_V2 AWS_ENDPOINT_URL_KMS AWS_CA_BUNDLE
            """;
        var names = Names.Split(' ', '\n');
        using var folder = new TemporaryDirectory();
        Write(folder["first"], "client/strongroom-pkcs11.json", "cluster-aaaaaaaaaaa");
        foreach (var name in new[] { "first", "second" })
        {
            Write(folder[name], "env", string.Join('\n', ShellEnvironment.FirstLines(new Layout(folder[name]))) + "\n");
        }

        var authority = folder["first/client/endpoint-ca.crt"];
        var script = $"""
            unset STRONGROOM_DIR
            PATH=/usr/bin:/bin
            . {folder["first"]}/env
            {string.Join(' ', names.Select(name => $"{name}={authority}"))}
            . {folder[next]}/env
            echo "$PATH" {string.Join(' ', names.Select(name => "$" + name))}
            """;

        using var shell = Process.Start(new ProcessStartInfo("/bin/sh", ["-ec", script]) { RedirectStandardOutput = true })!;

        var left = string.Concat(Enumerable.Repeat($" {authority}", areKept ? names.Length : 0));
        Assert.Equal($"{folder[next]}/bin:/usr/bin:/bin{left}\n", shell.StandardOutput.ReadToEnd());
    }

    [Fact]
    public void Leaving_development_mode_unsets_its_endpoints_and_keeps_the_rest_of_PATH()
    {
        using var folder = new TemporaryDirectory();
        Write(folder["first"], "endpoint/env", "export AWS_ENDPOINT_URL_KMS=http://first");
        Write(folder["second"], "env", string.Join('\n', ShellEnvironment.FirstLines(new Layout(folder["second"]))) + "\n");
        var script = $"""
            STRONGROOM_DIR={folder["first"]} PATH=/usr/bin:{folder["first"]}/bin:/bin
            AWS_ENDPOINT_URL_KMS=http://first AWS_ENDPOINT_URL_IAM=http://first
            AWS_ENDPOINT_URL_STS=http://first AWS_ENDPOINT_URL_CLOUDHSM_V2=http://first
            AWS_ACCESS_KEY_ID=own AWS_CA_BUNDLE=own.crt
            . {folder["second"]}/env
            echo "$PATH" $AWS_ENDPOINT_URL_STS $AWS_ENDPOINT_URL_CLOUDHSM_V2 $AWS_ACCESS_KEY_ID
            """;
        var start = new ProcessStartInfo("/bin/sh", ["-ec", script]) { RedirectStandardOutput = true };

        using var shell = Process.Start(start)!;

        Assert.Equal($"{folder["second"]}/bin:/usr/bin:/bin own\n", shell.StandardOutput.ReadToEnd());
    }

    private static void Write(string root, string file, string text)
    {
        var path = Path.Combine(root, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}

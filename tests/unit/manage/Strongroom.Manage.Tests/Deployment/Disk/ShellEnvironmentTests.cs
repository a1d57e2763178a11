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
        Write(second.Path, "env", string.Join('\n', ShellEnvironment.Begin(new Layout(second.Path))) + "\n");

        using var shell = Process.Start(
            new ProcessStartInfo("/bin/sh", ["-euc", $". {first.Path}/env; . {second.Path}/env; echo \"PIN=${{CLOUDHSM_PIN:-}} URL=${{AWS_ENDPOINT_URL:-}}\""])
            {
                RedirectStandardOutput = true,
            }
        )!;

        Assert.Equal(left, shell.StandardOutput.ReadToEnd().Trim());
    }

    private static void Write(string root, string file, string text)
    {
        var path = Path.Combine(root, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}

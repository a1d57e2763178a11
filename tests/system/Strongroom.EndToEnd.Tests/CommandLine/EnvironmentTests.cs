using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CommandLine;

/// <summary>DIR/env, for a deployment's owner, and DIR/client/env, for applications.</summary>
[Collection(typeof(SharedDeployment))]
public sealed class EnvironmentTests(QuickstartDeployment deployment)
{
    [Theory]
    [InlineData("sh")]
    [InlineData("bash")]
    [InlineData("zsh")]
    public void Sourcing_the_env_of_another_deployment_leaves_nothing_of_the_first(string shell)
    {
        using var second = new Scratch();

        // As the first release wrote it for a cluster without a KMS, with the lines that `up` adds.
        var lines = File.ReadAllLines(Path.Combine(deployment.Dir, "env"));
        var begin = lines.TakeWhile(line => !line.StartsWith("export STRONGROOM_PIN", StringComparison.Ordinal));
        var env = second.Write("env", string.Join('\n', begin).Replace(deployment.Dir, second.Folder, StringComparison.Ordinal) + "\n");

        var variables = Sh(shell, $". {deployment.Dir}/env; . {env}; env");
        Assert.Contains($"STRONGROOM_DIR={second.Folder}", variables, StringComparison.Ordinal);
        Assert.DoesNotContain(deployment.Dir, variables, StringComparison.Ordinal);
        Assert.DoesNotContain(deployment.Pin, variables, StringComparison.Ordinal);
        Assert.DoesNotContain("CLOUDHSM_", variables, StringComparison.Ordinal);
        Assert.DoesNotContain("AWS_", variables, StringComparison.Ordinal);

        // Sourcing the same deployment's env again keeps a user that was chosen in between.
        Assert.Contains("CLOUDHSM_PIN=other:pin", Sh(shell, $". {env}; export CLOUDHSM_PIN=other:pin; . {env}; env"), StringComparison.Ordinal);
    }

    [Fact]
    public void Env_for_applications_has_all_settings_and_no_secret()
    {
        var file = Path.Combine(deployment.Dir, "client", "env");
        Assert.True(File.GetUnixFileMode(file).HasFlag(UnixFileMode.OtherRead));
        var variables = Sh("sh", $". {file}; env");
        Assert.DoesNotContain(deployment.Pin.Split(':')[1], variables, StringComparison.Ordinal);
        Assert.DoesNotContain("AWS_SECRET_ACCESS_KEY", variables, StringComparison.Ordinal);
        Assert.Contains($"AWS_ENDPOINT_URL_KMS={deployment.Variables["AWS_ENDPOINT_URL"]}", variables, StringComparison.Ordinal);
        Sh("sh", $". {file}; export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN={deployment.Pin}; cloudhsm-cli key list");
    }

    // Without what this process has inherited.
    private static string Sh(string shell, string command) => Programs.Run("env", ["-i", "PATH=/usr/bin:/bin", shell, "-euc", command]).MustSucceed().Output;
}

using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Supervision;

/// <summary>DIR is moved while nothing runs. Its hsm.json has the old absolute path of the store, as every release wrote it.</summary>
public sealed class MovedFolderTests : IDisposable
{
    private const string ListKeys =
        """. "$0/env" && pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --login --pin env:STRONGROOM_PIN --list-objects --type privkey && cloudhsm-cli user list""";

    private readonly Scratch _scratch = new();

    private string Moved => _scratch["it's moved"];

    public void Dispose()
    {
        Run("stop").MustSucceed();
        _scratch.Dispose();
    }

    [Fact]
    public void A_moved_deployment_serves_from_its_new_place_and_touches_no_copy_at_the_old_one()
    {
        using var deployment = new QuickstartDeployment();
        deployment.Strongroom("stop").MustSucceed();
        Programs.Run("cp", ["-a", deployment.Dir, Moved]).MustSucceed();
        Directory.Move(deployment.Dir, deployment.Dir + "-away");
        Run("up").MustSucceed();
        Assert.Contains("quickstart", Programs.Run("sh", ["-c", ListKeys, Moved]).MustSucceed().Output, StringComparison.Ordinal);
        foreach (var file in (string[])["env", "client/strongroom-pkcs11.json"])
        {
            Assert.DoesNotContain(deployment.Dir, File.ReadAllText(Path.Combine(Moved, file)), StringComparison.Ordinal);
        }

        // The old folder exists again, as another deployment. The moved one must not use its store.
        Run("stop").MustSucceed();
        Directory.Move(deployment.Dir + "-away", deployment.Dir);
        var store = Assert.Single(Directory.GetFiles(deployment.Dir, "store.db", SearchOption.AllDirectories));
        var before = File.ReadAllBytes(store);
        Run("up").MustSucceed();
        Programs
            .Run("sh", ["-c", """. "$0/env" && cloudhsm-cli key generate-symmetric aes --label after-the-move --key-length-bytes 32""", Moved])
            .MustSucceed();
        Run("stop").MustSucceed();
        Assert.Equal(before, File.ReadAllBytes(store));
    }

    [Fact]
    public void A_deployment_of_the_first_release_starts_after_a_move()
    {
        Directory.CreateDirectory(Moved);
        Programs
            .Run("tar", ["-C", Moved, "--strip-components=1", "-xzf", Path.Combine(Programs.Repository, "tests", "data", "released", "format-1.tar.gz")])
            .MustSucceed();

        // The archive has placeholders for absolute paths. Here they are replaced by folders that don't exist.
        Programs
            .Run(
                "sh",
                [
                    "-c",
                    """grep -rlIF -e @DIR@ -e @PROGRAMS@ "$0" | while read -r file; do sed -i 's|@DIR@|/srv/gone|g; s|@PROGRAMS@|/srv/gone-too|g' "$file"; done""",
                    Moved,
                ]
            )
            .MustSucceed();
        Run("up").MustSucceed();
        Assert.Contains("r-rsa", Programs.Run("sh", ["-c", ListKeys, Moved]).MustSucceed().Output, StringComparison.Ordinal);
    }

    private Finished Run(string command) => Programs.Run(Path.Combine(Programs.Repository, "strongroom"), [command, "--dir", Moved]);
}

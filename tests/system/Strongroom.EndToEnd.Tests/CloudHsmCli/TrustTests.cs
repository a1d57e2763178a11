using System.Collections.Concurrent;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CloudHsmCli;

[Collection(typeof(SharedDeployment))]
public sealed class TrustTests(QuickstartDeployment deployment)
{
    [Theory]
    [InlineData("SSL_CERT_FILE", "client/endpoint-ca.crt", "The KMS refused")]
    [InlineData("SSL_CERT_DIR", "client", "The KMS refused")]
    [InlineData("SSL_CERT_FILE", "ceremony/owner-root.crt", "certificate is invalid")]
    public void Command_without_a_CA_trusts_those_of_the_machine(string variable, string path, string answer)
    {
        var environment = new Dictionary<string, string>(deployment.Variables) { ["AWS_CA_BUNDLE"] = "", [variable] = Path.Combine(deployment.Dir, path) };
        using var scratch = new Scratch();
        File.WriteAllText(scratch["parcel"], "-----BEGIN STRONGROOM KEY PARCEL-----\nAAAA\n-----END STRONGROOM KEY PARCEL-----\n");

        // Most other commands take the CA from DIR.
        Programs.Run(Path.Combine(deployment.Dir, "bin", "strongroom"), ["kms", "key", "import", scratch["parcel"]], environment).MustFail(answer);
    }

    [Fact]
    public void CLI_does_not_read_the_root_certificates_of_the_system()
    {
        using var scratch = new Scratch();
        var folder = Directory.CreateDirectory(scratch["roots"]).FullName;
        var ca = Path.Combine(deployment.Dir, "customer", "customerCA.crt");
        File.Copy(ca, Path.Combine(folder, "root.pem"));
        var environment = new Dictionary<string, string>(deployment.Variables) { ["SSL_CERT_DIR"] = folder };
        var read = new ConcurrentQueue<string?>();
        using var watcher = new FileSystemWatcher(folder) { NotifyFilter = NotifyFilters.LastAccess }; // reported even if the file system keeps no access times
        watcher.Changed += (_, access) => read.Enqueue(access.Name);
        watcher.EnableRaisingEvents = true;

        Assert.False(IsReadBy(CommandLine.Executable, "user", "list"));
        Assert.False(IsReadBy(Path.Combine(deployment.Dir, "bin", "strongroom"), "kmip", "client", "list"));

        // This program does read them, since it may have to call the CloudHSM API. So the watcher works.
        Assert.True(
            IsReadBy(
                Path.Combine(deployment.Dir, "bin", "configure-cli"),
                "-a",
                deployment.Address(),
                "--hsm-ca-cert",
                ca,
                "--config-file",
                scratch["written.cfg"]
            )
        );

        bool IsReadBy(string program, params string[] arguments)
        {
            Programs.Run(program, arguments, environment).MustSucceed();

            // When the watcher has reported this access, it has reported all earlier ones.
            var last = $"after {Path.GetFileName(program)}";
            File.WriteAllText(Path.Combine(folder, last), "read me");
            File.ReadAllText(Path.Combine(folder, last));
            Waiting.Until(() => read.Contains(last), "the access is told");
            return read.Contains("root.pem");
        }
    }
}

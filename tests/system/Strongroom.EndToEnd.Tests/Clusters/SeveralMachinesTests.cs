using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.Faults;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>
/// A cluster on two machines. Its administrator types a few commands, and runs every command that is printed as the next step unchanged, on the machine for
/// which it is printed. The folders of the deployments differ.
/// </summary>
[Trait("Suite", "stories")]
public sealed class SeveralMachinesTests : IDisposable
{
    private const string Password = "admin-password";
    private const string Passphrase = "correct horse battery staple";
    private const string Ca = "openssl req -x509 -newkey rsa:3072 -noenc -subj '/CN=Test CA' -days 30 -keyout customerCA.key -out customerCA.crt";

    private readonly SeparateMachine _first;
    private readonly SeparateMachine _second;
    private readonly Process _etcd;

    public SeveralMachinesTests()
    {
        (_first, _second) = SeparateMachine.CreateTwo();
        var certificates = new EtcdCertificates(_first["etcd"], IPAddress.Parse(_first.Address));
        Directory.CreateDirectory(_second["etcd"]);
        foreach (var file in (string[])[certificates.Ca, certificates.Client.Certificate, certificates.Client.Key])
        {
            File.Copy(file, Path.Combine(_second["etcd"], Path.GetFileName(file)));
        }

        foreach (var machine in (SeparateMachine[])[_first, _second])
        {
            machine.Environment["ETCDCTL_ENDPOINTS"] = $"{_first.Address}:2379";
            machine.Environment["ETCDCTL_CACERT"] = "/srv/etcd/ca.crt";
            machine.Environment["ETCDCTL_CERT"] = "/srv/etcd/client.crt";
            machine.Environment["ETCDCTL_KEY"] = "/srv/etcd/client.key";
        }

        var url = $"https://{_first.Address}:2379";
        _etcd = Process.Start(
            "ip",
            _first.InShell(
                $"exec etcd --data-dir etcd/data --logger zap --log-outputs etcd/log --listen-client-urls {url} --advertise-client-urls {url} --client-cert-auth --trusted-ca-file etcd/ca.crt --cert-file etcd/member.crt --key-file etcd/member.key"
            )
        );
    }

    public void Dispose()
    {
        _first.Run("strongroom stop --dir /srv/strongroom");
        _second.Run("strongroom stop --dir /srv/other");
        _etcd.Kill();
        _etcd.WaitForExit();
        _etcd.Dispose();
        _first.Dispose();
        _second.Dispose();
    }

    [Fact]
    public void Printed_commands_work_on_each_machine_and_each_machine_reports_a_sealed_HSM_of_the_other()
    {
        var environment = CreateCluster();
        var here = _first.Run($"{environment} && strongroom status --json").MustSucceed();
        var cluster = JsonDocument.Parse(here.Output).RootElement.GetProperty("hsms")[0].GetProperty("cluster").GetString()!;

        var enroll = $"strongroom host enroll --cluster {cluster} --zone b --address {_second.Address} --dir /srv/other --root-of-trust passphrase";
        var (unseal, enrollAgain) = Two(_second.Run(enroll, Passphrase).MustFail("sealed"));
        _second.Run(unseal, Passphrase).MustSucceed();
        var admit = Only(_second.Run(enrollAgain));
        Send(_second, _first, "*.application");
        var join = Only(_first.Run($"{environment} && {admit}", Password));
        Send(_first, _second, "*.admission");
        var environmentThere = Only(_second.Run(join));

        var kms = Only(_second.Run($"{environmentThere} && strongroom kms create", Password).MustFail("endpoint"));
        _second.Run(kms).MustSucceed();
        var (environmentOfKms, createKey) = Two(_second.Run($"{environmentThere} && strongroom kms create", Password).MustSucceed());
        _second.Run($"{environmentOfKms} && {createKey}").MustSucceed();

        // The KMS there starts with the HSM of the first machine.
        _second.Run($"{environmentThere} && strongroom stop && strongroom up");
        Waiting.Until(() => _first.Run($"{environment} && strongroom status").Output.Contains("it is sealed", StringComparison.Ordinal), "it shows as sealed");
        Assert.Contains("does not serve", _first.Run($"{environment} && strongroom doctor").Errors, StringComparison.Ordinal);
        Waiting.Until(() => _second.Run($"{environmentOfKms} && {createKey}").ExitCode == 0, "the KMS uses the other machine's HSM");
        var listed = _second.Run($"{environmentOfKms} && aws cloudhsmv2 describe-clusters --query 'length(Clusters[0].Hsms)'").MustSucceed();
        Assert.Equal("2", listed.Output.Trim());

        var lost = Path.GetFileName(Assert.Single(Directory.GetDirectories(Path.Combine(_second["other"], "hsms"))));
        var withdraw = Only(_first.Run($"{environment} && strongroom hsm remove --hsm {lost}", Password));
        _first.Run(withdraw, Password).MustSucceed();
        _second.Run($"{environmentOfKms} && AWS_MAX_ATTEMPTS=1 {createKey}").MustFail("KMS");
    }

    // Returns the command that lets a shell find the deployment.
    private string CreateCluster()
    {
        _first.Run("strongroom ceremony create --no-passphrase --out /srv/roots").MustSucceed();
        Waiting.Until(() => _first.Run("etcdctl endpoint health").ExitCode == 0, "etcd serves");
        var born = _first.Run($"strongroom cluster create --store etcd --address {_first.Address} --dir /srv/strongroom --ceremony /srv/roots").MustSucceed();
        var code = born.Output.Split("shown this once: ")[1].Split('\n')[0];
        _first.Run(Ca).MustSucceed();
        var (sign, initialize) = Two(_first.Run(Only(born)).MustSucceed());
        _first.Run(sign).MustSucceed();
        return Two(_first.Run(Only(_first.Run(initialize)), code, Password).MustSucceed()).Second;
    }

    private static void Send(SeparateMachine from, SeparateMachine to, string files)
    {
        foreach (var file in Directory.GetFiles(from[""], files))
        {
            File.Copy(file, to[Path.GetFileName(file)]);
        }
    }

    private static string Only(Finished finished) => Assert.Single(PrintedCommands.Of(finished, "strongroom"));

    private static (string First, string Second) Two(Finished finished)
    {
        var printed = PrintedCommands.Of(finished, "strongroom");
        Assert.True(printed.Length == 2, finished.Output + finished.Errors);
        return (printed[0], printed[1]);
    }
}

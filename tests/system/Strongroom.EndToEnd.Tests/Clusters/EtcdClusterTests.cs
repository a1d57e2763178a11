using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>
/// Clusters whose records are in etcd: the one that <c>quickstart</c> runs, which these tests also use as the etcd that an administrator runs for other
/// clusters.
/// </summary>
public sealed class EtcdClusterTests(EtcdClusterTests.Own own) : IClassFixture<EtcdClusterTests.Own>
{
    private const string Passphrase = "correct horse battery staple",
        Balancer = "kms.example.test";

    // The other machine is this one, reached by an SSH server of its own.
    private const string Pool = """
        ssh-keygen -q -t ed25519 -N '' -f host
        ssh-keygen -q -t ed25519 -N '' -f user
        [ "$(id -u)" != 0 ] || mkdir -p /run/sshd
        . "$DIR/env"
        /usr/sbin/sshd -D -e -f /dev/null -p "$PORT" -o ListenAddress=127.0.0.1 -o HostKey="$PWD/host" -o AuthorizedKeysFile="$PWD/user.pub" -o StrictModes=no -o PidFile=none -o SetEnv=PATH="$PATH" 2>sshd.log &
        trap 'kill $!' EXIT
        until ssh-keyscan -p "$PORT" 127.0.0.1 >known 2>/dev/null && [ -s known ]; do sleep 0.1; done
        strongroom hsm host create "$ADDRESS" --zone b --remote-dir "$OTHER" --etcd-ca "$ETCD/ca.crt" --etcd-cert "$ETCD/hsms.crt" --etcd-key "$ETCD/hsms.key" \
            --reach "ssh -p $PORT -i $PWD/user -o UserKnownHostsFile=$PWD/known -o BatchMode=yes 127.0.0.1"
        CLOUDHSM_ROLE=admin CLOUDHSM_PIN="admin:$(cat "$DIR/customer/admin.password")" cloudhsm-cli cluster setting set --auto-join on

        cluster=$(aws cloudhsmv2 describe-clusters --query 'Clusters[0].ClusterId' --output text)
        made=$(aws cloudhsmv2 create-hsm --cluster-id "$cluster" --availability-zone "${AWS_REGION}b" --query Hsm.HsmId --output text)
        await 'length(Hsms[?State==`ACTIVE`])' 2
        for try in $(seq 20); do strongroom status --dir "$OTHER" --json | grep "$made" && echo "active there" && break; sleep 1; done
        if strongroom hsm host delete "$ADDRESS"; then exit 1; fi
        aws cloudhsmv2 delete-hsm --cluster-id "$cluster" --hsm-id "$made"
        await 'length(Hsms)' 1
        strongroom hsm host delete "$ADDRESS"
        """;

    /// <summary>A cluster with an etcd of its own.</summary>
    public sealed class Own() : QuickstartDeployment("--store", "etcd")
    {
        public string Cluster => OnlyHsm().GetProperty("cluster").GetString()!;

        public JsonElement[] Members => [.. Status().GetProperty("etcd").EnumerateArray()];

        public bool IsHealthy => Members is { Length: 3 } members && members.All(member => member.GetProperty("state").GetString() == "healthy");

        private string Endpoints => field ??= string.Join(',', Members.Select(member => $"{member.GetProperty("address").GetString()}:2379"));

        /// <summary>The options by which another cluster is made in this etcd.</summary>
        public string[] Options(string? ca = null) =>
            [
                "--store",
                "etcd",
                "--etcd-endpoints",
                Endpoints,
                "--etcd-ca",
                ca ?? File("ca.crt"),
                "--etcd-cert",
                File("hsms.crt"),
                "--etcd-key",
                File("hsms.key"),
            ];

        private string File(string name) => Path.Combine(Dir, "clusters", Cluster, "etcd", name);
    }

    [Fact]
    public void Keys_stay_usable_while_killed_members_restart()
    {
        Waiting.Until(() => own.IsHealthy, "all members are healthy");
        var killed = own.Members[0];
        Process.GetProcessById(killed.GetProperty("pid").GetInt32()).Kill();
        own.Pkcs11LoggedIn("--list-objects").MustSucceed();
        Waiting.Until(
            () => own.Members[0].GetProperty("starts").GetInt32() > killed.GetProperty("starts").GetInt32() && own.IsHealthy,
            "the member was started again, and all are healthy"
        );

        var logs = own.Strongroom("logs", "--hsm", "etcd-a").MustSucceed().Output;
        Assert.All(logs.Split('\n', StringSplitOptions.RemoveEmptyEntries), line => Assert.StartsWith("etcd-a  ", line, StringComparison.Ordinal));
        Assert.Contains("etcd-a", own.WaitUntilServing().Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Cluster_serves_again_after_the_certificates_of_its_etcd_are_renewed()
    {
        var authority = Path.Combine(own.Dir, "clusters", own.Cluster, "etcd", "ca.crt");
        var before = File.ReadAllText(authority);

        own.Strongroom("certificate", "renew-etcd").MustSucceed();

        Assert.NotEqual(before, File.ReadAllText(authority));
        Waiting.Until(() => own.IsHealthy, "all members are healthy");
        own.WaitUntilServing();
        own.Pkcs11LoggedIn("--keygen", "--key-type", "AES:32", "--label", "after-the-renewal").MustSucceed();
    }

    [Fact]
    public void Stop_also_ends_the_members_and_a_second_quickstart_keeps_everything()
    {
        var cluster = own.Cluster;
        own.Strongroom("stop").MustSucceed();
        Waiting.Until(() => RunningProcesses.With(own.Dir).Length == 0, "HSM, etcd and supervisor have ended");

        Assert.Contains("Verified OK", own.Strongroom("quickstart", "--store", "etcd").MustSucceed().Output, StringComparison.Ordinal);
        Assert.Equal(cluster, own.Cluster);
        own.Strongroom("quickstart", "--store", "sqlite").MustFail("keeps them there");
    }

    [Fact]
    public void Cluster_uses_an_external_etcd_and_an_outage_only_delays_it()
    {
        using var other = new TestDeployment();
        using var scratch = new Scratch();
        Programs.Run(Path.Combine(Programs.Repository, "strongroom"), ["ceremony", "create", "--no-passphrase", "--out", scratch["roots"]]).MustSucceed();
        string[] create = ["cluster", "create", "--ceremony", scratch["roots"]];
        string[] sealedByPassphrase = [.. create, "--root-of-trust", "passphrase", .. own.Options()];
        other.StrongroomWith(Passphrase + "\n", sealedByPassphrase).MustFail("strongroom unseal --dir");
        other.StrongroomWith(Passphrase + "\n", "unseal").MustSucceed();
        var cluster = other.OnlyHsm().GetProperty("cluster").GetString()!;

        own.Strongroom("stop").MustSucceed();
        other.Strongroom([.. create, "--cluster", cluster]).MustFail($"--cluster {cluster}").MustFail("most of its members run");
        own.Strongroom("up").MustSucceed();
        Waiting.Until(() => own.IsHealthy, "etcd is back");
        own.WaitForKms();
        Assert.Contains("Activation code", other.Strongroom([.. create, "--cluster", cluster]).MustSucceed().Output, StringComparison.Ordinal);

        Assert.Contains("still in etcd", other.Strongroom("cluster", "delete", "--yes").MustSucceed().Output, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public void Init_keeps_the_etcd_when_it_is_continued_without_the_options()
    {
        using var other = new TestDeployment();
        using var scratch = new Scratch();
        var answers = scratch.Write(
            "answers.json",
            """
            { "organisation": "Example Ltd", "ceremony": "roots", "ceremony_passphrase_file": "secret", "ca": "ca", "mode": "NON_FIPS", "root_of_trust": "file",
              "hsms": ["local", "local"], "admins": ["admin", "alice", "bob"], "admin_keys": "admins", "applications": ["app"], "kms": "local",
              "password_files": { "admin": "secret", "alice": "secret", "bob": "secret" }, "backups": "none" }
            """
        );
        other.Strongroom(["init", "--answers", answers, .. own.Options()]).MustFail(scratch["secret"]);
        scratch.Write("secret", Passphrase + "\n");
        other.Strongroom("init").MustSucceed();
        other.Strongroom("init", "--store", "sqlite").MustFail("its records are not in sqlite");

        var hsms = Directory.GetDirectories(Path.Combine(other.Dir, "hsms"));
        Assert.Equal(2, hsms.Count(hsm => File.ReadAllText(Path.Combine(hsm, "hsm.json")).Contains("etcd://", StringComparison.Ordinal)));
        Programs.Run("sh", ["-euc", $". {other.Dir}/customer/app.env; cloudhsm-cli key generate-symmetric aes --label a --key-length-bytes 32"]).MustSucceed();
        other.WaitUntilServing();
    }

    [Fact]
    public void A_backup_is_not_restored_over_the_records_of_its_cluster_but_into_another_store()
    {
        using var other = new TestDeployment();
        using var restored = new TestDeployment();
        using var scratch = new Scratch();
        own.Strongroom("kms", "rotate-key", "--as-password-file", Path.Combine(own.Dir, "customer", "admin.password")).MustSucceed();
        own.Strongroom("backup", "--out", scratch["cluster.backup"]).MustSucceed();
        var rootKey = Path.Combine(own.Dir, "hsms", own.OnlyHsm().GetProperty("hsm").GetString()!, "root.key");
        string[] restore = ["restore", "--backup", scratch["cluster.backup"], "--root-key", rootKey, "--ceremony", Path.Combine(own.Dir, "ceremony")];
        other.Strongroom([.. restore, .. own.Options()]).MustFail($"etcdctl del --prefix {own.Cluster}/");
        own.Pkcs11LoggedIn("--list-objects").MustSucceed();

        // The KMS had shared its records. After the move, only this KMS uses them.
        var address = LoopbackAddress.Draw();
        restored.Strongroom([.. restore, "--address", address]).MustSucceed();
        Assert.Contains(address, restored.Status().GetProperty("endpoint").GetProperty("url").GetString(), StringComparison.Ordinal);
        restored.Strongroom("store", "accept", "--as-password-file", Path.Combine(own.Dir, "customer", "admin.password")).MustSucceed();
        restored.WaitForKms();
        FirstMessage.MustOpen(restored.Dir, own.Dir);
    }

    [Fact]
    public void HSM_on_its_own_machine_joins_with_two_files_and_leaves()
    {
        using var other = new TestDeployment();
        using var scratch = new Scratch();
        var (application, admission) = (scratch["new.application"], scratch["new.admission"]);
        var address = LoopbackAddress.Draw();
        string[] byAdmin = ["--as-password-file", Path.Combine(own.Dir, "customer", "admin.password")];
        string[] enroll = ["host", "enroll", "--cluster", own.Cluster, .. own.Options()[2..], "--out", application];
        other.Strongroom([.. enroll, "--address", own.Address()]).MustFail("address already in use");
        other
            .Strongroom(["host", "enroll", "--cluster", "cluster-aaaaaaaaaaa", "--address", address, .. own.Options()[2..]])
            .MustFail("There is no cluster at");
        other
            .Strongroom([
                "host",
                "enroll",
                "--cluster",
                own.Cluster,
                "--address",
                address,
                .. own.Options(ca: Path.Combine(own.Dir, "customer", "customerCA.crt"))[2..],
            ])
            .MustFail("does not fit");
        var applied = other.Strongroom([.. enroll, "--address", address]).MustSucceed();

        var settings = Path.Combine(own.Dir, "hsms", own.OnlyHsm().GetProperty("hsm").GetString()!, "hsm.json");
        File.WriteAllText(settings, File.ReadAllText(settings).Replace("8192", "777", StringComparison.Ordinal));

        // The checksum that the other machine printed reveals a replaced file.
        string[] admit = ["host", "admit", "--out", admission, .. byAdmin];
        own.Strongroom([.. admit, "--application", application, "--sha256", new string('0', 64)]).MustFail("another SHA-256");
        var toAnother = File.ReadAllText(application).Replace(own.Cluster, "cluster-aaaaaaaaaaa", StringComparison.Ordinal);
        File.WriteAllText(scratch["another.application"], toAnother);
        own.Strongroom([
                .. admit,
                "--application",
                scratch["another.application"],
                "--sha256",
                Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(toAnother))),
            ])
            .MustFail("There is no cluster cluster-aaaaaaaaaaa");
        own.Strongroom([.. admit, "--application", application, "--sha256", Sum(applied)]).MustSucceed();
        var admitted = own.Strongroom([.. admit, "--application", application, "--sha256", Sum(applied)]).MustSucceed(); // as after an interruption
        other.Strongroom("host", "join", "--admission", admission, "--sha256", Sum(admitted)).MustSucceed();

        Assert.Equal(777L << 20, other.Metric("strongroom_audit_capacity_bytes"));
        Assert.Contains("etcd-member", other.Strongroom("certificate", "list").MustSucceed().Output, StringComparison.Ordinal);

        const string List = """. "$0/env" && pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --login --pin "$1" --list-objects --type privkey""";
        Assert.Contains("quickstart", Programs.Run("sh", ["-c", List, other.Dir, own.Pin]).MustSucceed().Output, StringComparison.Ordinal);
        Assert.Contains(address, own.Strongroom("hsm", "list").MustSucceed().Output, StringComparison.Ordinal);
        own.Strongroom("cluster", "delete", "--yes").MustFail("on another machine");

        // This machine's KMS has the same keys and users as the other machine's.
        Assert.Contains("of the KMS", other.Strongroom("backup").MustSucceed().Output, StringComparison.Ordinal);
        other.Strongroom("endpoint", "create", "--name", Balancer).MustSucceed();
        other.Strongroom(["kms", "create", .. byAdmin]).MustSucceed();
        other.Strongroom(["kms", "rotate-key", .. byAdmin]).MustSucceed();
        const string Kms = """
            . "$0/env"
            key=$(aws kms create-key --query KeyMetadata.KeyId --output text)
            secret=$(aws kms encrypt --key-id "$key" --plaintext aGVsbG8= --query CiphertextBlob --output text)
            for try in $(seq 100); do aws --endpoint-url "$1" --ca-bundle "$0/client/endpoint-ca.crt" kms decrypt --ciphertext-blob "$secret" && exit; sleep 0.2; done; exit 1
            """;
        var url = other.Status().GetProperty("endpoint").GetProperty("url").GetString()!;
        Assert.Contains(
            "aGVsbG8=",
            Programs
                .Run(
                    "bash",
                    ["-c", Kms, own.Dir, url, other.Dir],
                    new Dictionary<string, string> { ["PATH"] = "/usr/bin:/bin", ["AWS_EC2_METADATA_DISABLED"] = "true" }
                )
                .MustSucceed()
                .Output,
            StringComparison.Ordinal
        );

        // Either machine's env leads to the same account, and either machine's CA certifies both endpoints.
        const string Both = """
            account() { (. "$1/env" && aws sts get-caller-identity --query Account --output text); }
            [ "$(account "$0")" = "$(account "$1")" ]
            cmp "$0/client/endpoint-ca.crt" "$1/client/endpoint-ca.crt"
            openssl verify -CAfile "$0/client/endpoint-ca.crt" -verify_hostname "$2" "$1/endpoint/server.crt"
            . "$1/env"
            aws cloudhsmv2 describe-clusters --query 'Clusters[].Hsms[].EniIp' --output text
            """;
        var seen = Programs
            .Run(
                "bash",
                ["-ec", Both, own.Dir, other.Dir, Balancer],
                new Dictionary<string, string> { ["PATH"] = "/usr/bin:/bin", ["AWS_EC2_METADATA_DISABLED"] = "true" }
            )
            .MustSucceed()
            .Output;
        Assert.Contains(address, seen, StringComparison.Ordinal);
        Assert.Contains(own.Address(), seen, StringComparison.Ordinal);

        var joined = other.OnlyHsm().GetProperty("hsm").GetString()!;
        own.Strongroom(["hsm", "remove", "--hsm", joined, .. byAdmin]).MustSucceed();
        Waiting.Until(() => other.OnlyHsm().GetProperty("state").GetString() != "active", "the HSM that was taken out serves no more");
        own.Strongroom([.. admit, "--application", application, "--sha256", Sum(applied)]).MustFail("can't join again");
        other.Strongroom("cluster", "delete", "--yes").MustSucceed();
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(other.Dir, "audit-of-lost-hsms", joined)));
    }

    [Fact]
    public void CloudHSM_API_creates_and_deletes_an_HSM_on_another_machine()
    {
        using var other = new TestDeployment();
        using var scratch = new Scratch();
        var run = Programs
            .Run(
                "bash",
                ["-e", "-o", "pipefail", "-c", ShellFunctions.Await + Pool],
                new Dictionary<string, string>
                {
                    ["DIR"] = own.Dir,
                    ["OTHER"] = other.Dir,
                    ["ETCD"] = Path.Combine(own.Dir, "clusters", own.Cluster, "etcd"),
                    ["ADDRESS"] = LoopbackAddress.Draw(),
                    ["PORT"] = $"{Ports.Free()}",
                    ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin",
                    ["AWS_EC2_METADATA_DISABLED"] = "true",
                },
                folder: scratch.Folder
            )
            .MustSucceed();
        Assert.Contains("active there", run.Output, StringComparison.Ordinal);
        Assert.Empty(other.Status().GetProperty("hsms").EnumerateArray());
    }

    private static string Sum(Finished finished) => finished.Output.Split("--sha256 ")[1].Split([' ', '\n'])[0];
}

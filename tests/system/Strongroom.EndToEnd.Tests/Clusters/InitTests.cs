using System.Text.Json.Nodes;
using Strongroom.EndToEnd.Tests.CloudHsmCli;
using Strongroom.EndToEnd.Tests.CommandLine;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary><c>strongroom init</c>, and how admins and applications use the cluster that it created.</summary>
public sealed class InitTests : IDisposable
{
    private readonly TestDeployment _deployment = new();
    private readonly Scratch _scratch = new();

    public void Dispose()
    {
        _deployment.Dispose();
        _scratch.Dispose();
    }

    /// <summary>The CA is on another machine, so the command stops once and is then continued.</summary>
    [Fact]
    public void Init_sets_up_a_cluster_from_the_answers_of_the_manual()
    {
        var answers = JsonNode
            .Parse(ManualPage.Examples("start/production.md", "Set up a production").Single(block => block.Language == "json").Text)!
            .AsObject();
        foreach (
            var (name, secret) in ((string, string)[])
                [("roots", "roots-passphrase"), ("hsm", "hsm-passphrase"), ("admin", "admin-password"), ("alice", "alice-password"), ("bob", "bob-password")]
        )
        {
            _scratch.Write(name, secret + "\n");
        }

        Directory.CreateDirectory(_scratch["backups"]);
        answers["ca"] = "elsewhere";
        answers["hsms"] = new JsonArray("local", "local");
        answers["backups"] = "backups";
        var file = _scratch.Write(
            "production.json",
            answers.ToJsonString().Replace("/run/secrets/", "", StringComparison.Ordinal).Replace("/media/vault/", "vault/", StringComparison.Ordinal)
        );

        InterruptedCreationTests.LoseCode(_deployment, "init", "--answers", file);
        _deployment.Strongroom("init", "--answers", file).MustFail("waits for a certificate of your CA");
        Sign(Path.Combine(_deployment.Dir, "customer"));
        var done = _deployment.Strongroom("init").MustSucceed();
        ManualPage.AssertOutputIsAsShown("start/production.md", done.Output + _deployment.Strongroom("status").Output);
        Assert.Contains(Directory.GetFiles(_scratch["backups"], "*.backup"), backup =>
            File.ReadLines(backup).First().StartsWith("strongroom-backup 3 ", StringComparison.Ordinal)
        );
        Assert.Equal(["active", "active"], _deployment.Status().GetProperty("hsms").EnumerateArray().Select(hsm => hsm.GetProperty("state").GetString()));

        // Nothing is left to do, so nobody is asked for a password.
        File.Delete(_scratch["admin"]);
        _deployment.Strongroom("init").MustSucceed();

        Application("web", "cloudhsm-cli key generate-symmetric aes --label orders --key-length-bytes 32").MustSucceed();
        Assert.Contains(
            "orders",
            Application("web", "pkcs11-tool --module \"$STRONGROOM_PKCS11_MODULE\" --login --pin env:STRONGROOM_PIN --list-objects").MustSucceed().Output,
            StringComparison.Ordinal
        );

        UseKms(done);

        var second = _deployment.Status().GetProperty("hsms")[1].GetProperty("hsm").GetString()!;
        _deployment.Strongroom("hsm", "delete", second, "--as", "alice", "--as-password-file", _scratch["alice"]).MustFail("--as once for each admin");

        // Two admins approve a change, with the keys that init has made.
        _deployment
            .Strongroom("user", "create", "other", "--as", "alice", "--as-password-file", _scratch["alice"], "--password-file", _scratch["bob"])
            .MustFail("2 admins must approve this");
        using var terminal = new PseudoTerminal(
            $"{Programs.Repository}/strongroom user create --dir {_deployment.Dir} other --as alice --as-password-file {_scratch["alice"]} --password-file {_scratch["bob"]} --approval {_scratch["other.token"]}",
            new Dictionary<string, string>()
        );
        terminal.Await("press Enter");
        foreach (var admin in (string[])["alice", "bob"])
        {
            string[] approve = ["approve", _scratch["other.token"], "--yes", "--as", admin, "--key", _scratch[$"vault/admins/{admin}.key"]];
            Assert.Contains(
                "create the crypto-user other",
                Programs.Run($"{Programs.Repository}/strongroom", [.. approve, "--key-passphrase-file", _scratch[admin]]).MustSucceed().Output,
                StringComparison.Ordinal
            );
        }

        terminal.Type("\r");
        terminal.Await("created the crypto-user other");
        Assert.Equal(0, terminal.AwaitEnd());
    }

    [Fact]
    public void Init_asks_on_a_terminal_and_resumes_after_an_interruption()
    {
        var vault = _scratch["vault"];
        var command = $"{Programs.Repository}/strongroom init --dir {_deployment.Dir}";
        using (var interrupted = new PseudoTerminal(command, new Dictionary<string, string>()))
        {
            Answer(interrupted, "Name of your organisation", "Example Ltd");
            Answer(interrupted, "Folder for the identity CAs", $"{vault}/roots");
            interrupted.Await("Folder for the CA");
            interrupted.Interrupt();
            interrupted.Await("run it again");
            Assert.NotEqual(0, interrupted.AwaitEnd());
        }

        using var terminal = new PseudoTerminal(command, new Dictionary<string, string>());
        Answer(terminal, "Folder for the CA", "");
        Answer(terminal, "Mode", "");
        Answer(terminal, "What unseals the HSMs", "");
        Answer(terminal, "An address for each HSM", "127.0.0.300");
        Answer(terminal, "neither an IP address", "local");
        Answer(terminal, "All admins", "");
        Answer(terminal, "Folder for the admins' keys", "");
        Answer(terminal, "Applications", "shop");
        Answer(terminal, "Address of the KMS", "none");
        Answer(terminal, "for the backups, or 'none':", "none");
        Answer(terminal, "Let only trusted keys wrap", "");
        Answer(terminal, "Accept only approvals that name", "");
        Answer(terminal, "Set up the cluster? [y/N]", "y");
        Twice(terminal, "passphrase of the identity CAs and the cluster's CA", "roots-passphrase");
        Answer(terminal, "New passphrase:", "hsm-passphrase");
        Answer(terminal, "The same again:", "hsm-passphrase");
        Answer(terminal, "Passphrase:", "hsm-passphrase");
        foreach (var admin in (string[])["admin", "alice", "bob"])
        {
            Twice(terminal, $"password of the admin {admin}", $"{admin}-password");
        }

        terminal.Await("Store these now");
        Assert.Equal(0, terminal.AwaitEnd());
        Assert.DoesNotContain("\e[?1h", terminal.Text, StringComparison.Ordinal); // neither init nor `strongroom-hsm unseal` switched on application mode
        Application("shop", "cloudhsm-cli key generate-symmetric aes --label orders --key-length-bytes 32").MustSucceed();
        Assert.Matches(
            "(?s)wrap-with-trusted\\W+(value\\W+)?on.*named-approvals\\W+(value\\W+)?on",
            Application("shop", "cloudhsm-cli cluster setting list").MustSucceed().Output
        );
    }

    // The application uses the key that the printed command creates, and no other.
    private void UseKms(Finished init)
    {
        var create = init.Output.Split('\n').Single(line => line.Contains("$ aws kms create-alias", StringComparison.Ordinal)).TrimStart(' ', '$');
        var run = Application(
            "web",
            $$"""
            (. {{_deployment.Dir}}/env; {{create}})
            /usr/bin/python3 - <<'END'
            import boto3, os
            kms = boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
            made = kms.generate_data_key(KeyId="alias/web", KeySpec="AES_256")
            assert kms.decrypt(CiphertextBlob=made["CiphertextBlob"])["Plaintext"] == made["Plaintext"]
            key = kms.describe_key(KeyId="alias/web")["KeyMetadata"]["KeyId"]
            for refused in (lambda: kms.disable_key(KeyId=key), lambda: kms.create_key()):
                try:
                    refused()
                except kms.exceptions.ClientError as error:
                    print(error.response["Error"]["Code"])
            assert os.system(f". {{_deployment.Dir}}/env; aws kms delete-alias --alias-name alias/web") == 0
            kms.decrypt(CiphertextBlob=made["CiphertextBlob"])
            END
            """
        );
        run.MustFail("not authorized to perform: kms:Decrypt");
        Assert.Equal("AccessDeniedException\nAccessDeniedException\n", run.Output);
    }

    private static void Answer(PseudoTerminal terminal, string question, string answer)
    {
        terminal.Await(question);
        terminal.Type(answer + "\r");
    }

    private static void Twice(PseudoTerminal terminal, string question, string secret)
    {
        Answer(terminal, question, secret);
        Answer(terminal, "again", secret);
    }

    // Simulates a customer's CA on another machine.
    private static void Sign(string folder) =>
        Programs
            .Run(
                "bash",
                [
                    "-ec",
                    """
                    openssl req -x509 -newkey rsa:3072 -noenc -days 3652 -subj "/CN=Example Ltd HSM CA" -keyout customer-ca.key -out cluster-ca.crt
                    openssl x509 -req -in cluster.csr -CA cluster-ca.crt -CAkey customer-ca.key -days 3652 -out cluster.crt
                    """,
                ],
                folder: folder
            )
            .MustSucceed();

    private Finished Application(string name, string command) =>
        Programs.Run("sh", ["-euc", $". {_deployment.Dir}/customer/{name}.env; {command}"], new Dictionary<string, string> { ["PATH"] = "/usr/bin:/bin" });
}

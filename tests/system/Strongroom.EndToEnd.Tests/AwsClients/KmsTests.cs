using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.AwsClients;

/// <summary>The examples of docs/use/kms.md, and the same with boto3, both from Debian's packages.</summary>
[Collection(typeof(SharedDeployment))]
public sealed class KmsTests(QuickstartDeployment deployment) : IDisposable
{
    // Requests for any other host go to a closed port of this machine.
    private const string Loopback = """
        . "$DIR/env"
        no_proxy=${AWS_ENDPOINT_URL#https://}
        export https_proxy=http://127.0.0.1:1 no_proxy=${no_proxy%:*} AWS_EC2_METADATA_DISABLED=true

        """;

    private const string Boto3 = """
        import boto3, botocore, os
        kms = boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
        key = kms.create_key(Tags=[{"TagKey": "team", "TagValue": "red"}])["KeyMetadata"]["KeyId"]
        made = kms.generate_data_key(KeyId=key, KeySpec="AES_256", EncryptionContext={"a": "b"})
        assert kms.decrypt(CiphertextBlob=made["CiphertextBlob"], EncryptionContext={"a": "b"})["Plaintext"] == made["Plaintext"]
        assert key in [entry["KeyId"] for page in kms.get_paginator("list_keys").paginate(PaginationConfig={"PageSize": 1}) for entry in page["Keys"]]
        kms.disable_key(KeyId=key)
        try:
            kms.decrypt(CiphertextBlob=made["CiphertextBlob"], EncryptionContext={"a": "b"})
            raise SystemExit("a disabled key decrypts")
        except kms.exceptions.DisabledException as refused:
            print("refused:", refused)
        """;

    private readonly Scratch _scratch = new();

    [Fact]
    public void AWS_CLI_runs_the_commands_of_the_manual_and_the_call_log_verifies()
    {
        var manual = string.Concat(ManualPage.Examples("use/kms.md", "From a key to a data key").Select(example => example.Text))
            .Replace(". .strongroom/env\n", "", StringComparison.Ordinal);
        var output = Run(manual).MustSucceed().Output;
        Assert.Contains("hello\n", output, StringComparison.Ordinal);
        Assert.Contains("Verified OK", output, StringComparison.Ordinal);
        Assert.Contains("GenerateDataKey", deployment.Strongroom("trail", "list", "--since", "1d").MustSucceed().Output, StringComparison.Ordinal);
        Assert.Contains("as they were written", deployment.Strongroom("trail", "verify").MustSucceed().Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Boto3_paginates_and_recognises_the_errors() =>
        Assert.Contains("is disabled", Run($"/usr/bin/python3 - <<'END'\n{Boto3}\nEND\n").MustSucceed().Output, StringComparison.Ordinal);

    [Fact]
    public void Seed_file_creates_keys_and_the_call_log_can_be_followed()
    {
        _scratch.Write(
            "keys.json",
            """{"keys":[{"id":"bc436485-5092-42b8-92a3-0aa8b93536dc","material":"5cdaead27fe7da2de47945d73cd6d79e36494e73802f3cd3869f1d2cb0b5d7a9","aliases":["alias/testing"]}]}"""
        );
        var run = Run(
                """
                strongroom kms seed keys.json
                strongroom trail follow >followed &
                /usr/bin/python3 - <<'END'
                import boto3, os, time
                kms = boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
                while '"Encrypt"' not in open("followed").read():
                    print(kms.encrypt(KeyId="alias/testing", Plaintext=b"x")["KeyId"])
                    time.sleep(0.1)
                END
                kill $!
                cat followed
                """
            )
            .MustSucceed();
        Assert.Contains("key/bc436485-5092-42b8-92a3-0aa8b93536dc\n", run.Output, StringComparison.Ordinal);
        Assert.Contains("\"eventName\":\"Encrypt\"", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("TLSv1_2")]
    [InlineData("TLSv1_3")]
    public void Client_can_resume_its_tls_session(string version) =>
        Assert.Equal(
            "False\nTrue\n",
            Run(
                    $"""
                    /usr/bin/python3 - <<'END'
                    import os, socket, ssl, urllib.parse
                    url, session = urllib.parse.urlsplit(os.environ["AWS_ENDPOINT_URL"]), None
                    context = ssl.create_default_context(cafile=os.environ["AWS_CA_BUNDLE"])
                    context.maximum_version = ssl.TLSVersion.{version}
                    for _ in range(2):
                        with context.wrap_socket(socket.create_connection((url.hostname, url.port)), server_hostname=url.hostname, session=session) as tls:
                            tls.sendall(b"GET /healthz HTTP/1.0\r\n\r\n")
                            tls.recv(1000)
                            session = tls.session
                            print(tls.session_reused)
                    END
                    """
                )
                .MustSucceed()
                .Output
        );

    // As a control, the same scan must find the key's description. A garbage collection can erase that control, or leave a copy of the plaintext.
    // So the test has five attempts.
    [Theory]
    [InlineData(64, false)]
    [InlineData(4096, false)]
    [InlineData(4096, true)]
    public void Request_and_response_leave_no_plaintext_in_the_server(int size, bool decrypts)
    {
        var server = Assert.Single(RunningProcesses.With("\0serve\0", deployment.Dir));
        Assert.Contains(Enumerable.Range(0, 5), _ =>
        {
            var scan = new SecretScan();
            _scratch.Write("plaintext", scan.Plant("plaintext", size));
            _scratch.Write("description", scan.PlantPassword("description"));
            Run(
                    $"""
                    /usr/bin/python3 - <<'END'
                    import boto3, os
                    kms = boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
                    key = kms.create_key(Description=open("description").read())["KeyMetadata"]["KeyId"]
                    encrypted = kms.encrypt(KeyId=key, Plaintext=open("plaintext", "rb").read())
                    if {decrypts}:
                        kms.decrypt(CiphertextBlob=encrypted["CiphertextBlob"])
                    END
                    """
                )
                .MustSucceed();

            var found = ProcessMemory.Look(server, scan).ConvertAll(find => find.Secret);

            // The HSM's last reply remains in .NET's TLS, but not as text.
            return found.Contains("description in UTF-16")
                && !found.Exists(name => name.StartsWith(decrypts ? "plaintext in" : "plaintext", StringComparison.Ordinal));
        });
    }

    public void Dispose() => _scratch.Dispose();

    private Finished Run(string script) =>
        Programs.Run(
            "bash",
            ["-e", "-o", "pipefail", "-c", Loopback + script],
            new Dictionary<string, string> { ["DIR"] = deployment.Dir, ["PATH"] = "/usr/bin:/bin" },
            folder: _scratch.Folder
        );
}

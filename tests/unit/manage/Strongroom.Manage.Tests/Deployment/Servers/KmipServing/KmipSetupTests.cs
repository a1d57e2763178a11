using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.KmipServing;
using Strongroom.Kmip;

namespace Strongroom.Manage.Tests.Deployment.Servers.KmipServing;

/// <summary>Enables KMIP and enrols its clients, with a scripted KMS.</summary>
public sealed class KmipSetupTests : IAsyncLifetime
{
    private readonly ScriptedMachine _machine = new();
    private readonly Dictionary<string, JsonObject> _calls = [];
    private readonly List<string> _fingerprints = [];
    private readonly JsonObject _key = new()
    {
        ["KeyId"] = "new-key",
        ["KeySpec"] = "SYMMETRIC_DEFAULT",
        ["KeyState"] = "Enabled",
        ["Origin"] = "AWS_KMS",
    };

    private ScriptedServer _server = null!;
    private KmsConnection _kms = null!;
    private string _address = "";
    private string _account = "";
    private string _alias = "alias/another";
    private string? _refusal;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private KmipSetup Setup => new(_machine.Layout, TimeProvider.System);

    public async ValueTask InitializeAsync()
    {
        _address = $"{_machine.AddEndpoint(names: "*.example.org,kmip.example")}";
        _account = _machine.Files.Identities.Read().Record.Accounts[0];
        _machine.AddKms();
        _machine.Servers =
        [
            new(ChildReport.EndpointName, ChildState.Running, 0, 1, ""),
            new(ChildReport.KmsName, ChildState.Running, 0, 1, ""),
            new(ChildReport.KmipName, ChildState.Running, 0, 1, "") { Address = $"{_address}:15696" },
        ];
        _server = await ScriptedServer.StartAsync(AnswerAsync);
        _kms = new(new KmsAccess(_server.Url, "xx-central-1", "id", "secret", null, null), retries: KmsRetries.Throttled with { FirstPause = TimeSpan.Zero });
    }

    public async ValueTask DisposeAsync()
    {
        _kms.Dispose();
        await _server.DisposeAsync();
        await _machine.DisposeAsync();
    }

    [Fact]
    public async Task Serve_creates_the_default_key_and_keeps_values_that_are_not_given()
    {
        var first = await Setup.ServeAsync(_kms, 15696, null, Cancel);

        Assert.Equal(($"{_address}:15696", KmipSetup.DefaultKey), ($"{first.Listens}", first.Key));
        Assert.Equal("alias/kmip new-key", $"{_calls["CreateAlias"]["AliasName"]} {_calls["CreateAlias"]["TargetKeyId"]}");
        Assert.True(_machine.Files.HasRsaCertificate);
        using var rsa = X509Certificate2.CreateFromPemFile(_machine.Files.RsaCertificate);
        Assert.True(rsa.MatchesHostname(_address) && rsa.MatchesHostname("kmip.example"));

        await Setup.ServeAsync(_kms, null, "alias/other", Cancel);
        await Setup.ServeAsync(_kms, null, null, Cancel);
        Assert.Equal((first.Listens, "alias/other"), Setup.Read());

        Setup.Disable();
        Assert.Throws<RefusalException>(() => Setup.Read());
    }

    [Theory]
    [InlineData(15696, "KeySpec", "RSA_2048")]
    [InlineData(15696, "KeyState", "Disabled")]
    [InlineData(15696, "Origin", "EXTERNAL")]
    [InlineData(0, "Origin", "AWS_KMS")]
    [InlineData(65536, "Origin", "AWS_KMS")]
    [InlineData(EndpointRecord.DefaultPort, "Origin", "AWS_KMS")]
    public async Task Serve_refuses_an_unusable_port_or_key(int port, string member, string value)
    {
        _key[member] = value;

        await Assert.ThrowsAsync<RefusalException>(() => Setup.ServeAsync(_kms, port, "alias/a", Cancel));

        Assert.Null(_machine.Files.AddressOf(ServiceSettings.Kmip));
    }

    [Fact]
    public async Task Client_with_a_generated_key_is_created_repeatably_and_its_key_is_never_reused()
    {
        Enable();
        var enrolment = Enrolment("node", days: 30);

        var client = await enrolment.CreateAsync("admin", "db", null, Cancel);

        var request = _calls["CreateKmipClient"];
        Assert.Equal("db alias/kmip true", $"{request["Scope"]} {request["KeyId"]} {request["PreferKeyOfScope"]}");
        Assert.Equal(("kmip.example", 15696), (client.Configuration.Host, client.Configuration.Port));
        Assert.Equal(_machine["out/client.key"], client.Configuration.Key);
        Assert.Equal(_fingerprints[0], client.Fingerprint);
        Assert.Null(client.PolicyCommand);
        Assert.Equal(("node", "admin", "db"), (client.Name, client.User, client.Scope));
        Assert.Equal((_machine["out/client.crt"], _machine["out/client.pem"]), (client.Configuration.Certificate, client.Configuration.Both));
        Assert.Equal(_machine.Files.ReadAuthority(), await File.ReadAllTextAsync(client.Configuration.Authority, Cancel));
        Assert.Equal(30, (client.Expires.AddHours(1) - DateTimeOffset.UtcNow).Days);
        Assert.Empty(client.OlderFingerprints);
        Assert.Equal(client.Fingerprint, (await enrolment.CreateAsync("admin", "db", null, Cancel)).Fingerprint);
        await RefusesAsync("for 30 days", () => Enrolment("node", days: 31).CreateAsync("admin", "db", null, Cancel));
        await RefusesAsync("for 30 days", () => Enrolment("node", days: 1).CreateAsync("admin", "db", null, Cancel));
        var longest = Enrolment("node", days: 3650);
        await RefusesAsync("for 30 days", () => longest.CreateAsync("admin", "db", null, Cancel));
        await RefusesAsync("is in use", () => enrolment.RenewAsync(Cancel));
        _fingerprints[0] = "another";
        await RefusesAsync("was revoked", () => enrolment.CreateAsync("admin", "db", null, Cancel));
    }

    [Fact]
    public async Task Client_with_its_own_certificate_is_renewed_only_with_a_new_one()
    {
        Enable();
        var first = await Enrolment("node", NewCertificate("1.crt")).CreateAsync("admin", null, "alias/a", Cancel);
        var renewal = Enrolment("node", NewCertificate("2.crt"));

        var second = await renewal.RenewAsync(Cancel);

        var request = _calls["CreateKmipClient"];
        Assert.Equal("alias/a false", $"{request["KeyId"]} {request["PreferKeyOfScope"]}");
        Assert.Equal(first.Fingerprint, Assert.Single(second.OlderFingerprints));
        Assert.Equal(_machine["2.crt"], second.Configuration.Certificate);
        Assert.Equal("YOUR_KEY_FILE", second.Configuration.Key);
        Assert.Equal("YOUR_FILE_WITH_CERTIFICATE_AND_KEY", second.Configuration.Both);
        Assert.Equal("node", $"{_calls["RenewKmipClient"]["ClientName"]}");
        Assert.False(File.Exists(_machine["out/client.key"]));
        await RefusesAsync("nothing was renewed", () => renewal.RenewAsync(Cancel));
        await RefusesAsync("already exists", () => Enrolment("node").CreateAsync("admin", null, null, Cancel));
    }

    [Fact]
    public async Task User_without_rights_gets_a_policy_for_only_its_scope()
    {
        Enable();
        _machine.Files.Identities.Change(record => record.WithUser(_account, "app", DateTimeOffset.UtcNow));

        var client = await Enrolment("node", NewCertificate("1.crt")).CreateAsync("app", "db", null, Cancel);

        Assert.Contains("--user app", client.PolicyCommand, StringComparison.Ordinal);
        var policy = JsonNode.Parse(await File.ReadAllTextAsync(_machine["out/kmip-policy.json"], Cancel))!;
        Assert.Equal($"arn:aws:kmip:xx-central-1:{_account}:object/db/*", $"{policy["Statement"]![0]!["Resource"]}");
        Assert.Equal("Allow", $"{policy["Statement"]![0]!["Effect"]}");
        Assert.Equal("kmip:*", $"{policy["Statement"]![0]!["Action"]}");
    }

    [Theory]
    [InlineData("a b", "admin", null, "A client's name")]
    [InlineData("node", "nobody", null, "no IAM user")]
    [InlineData("node", "admin", 0, "--days")]
    [InlineData("node", "admin", 3651, "--days")]
    public async Task Enrolment_refuses_bad_values_before_it_writes(string name, string user, int? days, string text)
    {
        Enable();

        await RefusesAsync(text, () => Enrolment(name, days: days).CreateAsync(user, null, null, Cancel));
        await RefusesAsync("no KMIP client", () => Enrolment(name).RenewAsync(Cancel));

        Assert.False(Directory.Exists(_machine["out"]));
    }

    [Theory]
    [InlineData("InvalidArnException", false)]
    [InlineData("InvalidKeyUsageException", false)]
    [InlineData("DisabledException", false)]
    [InlineData("KMSInvalidStateException", false)]
    [InlineData("UnsupportedOperationException", false)]
    [InlineData("ThrottlingException", true)]
    public async Task Folder_stays_after_a_refusal_unless_a_value_was_bad(string code, bool stays)
    {
        Enable();
        _refusal = code;

        await Assert.ThrowsAsync<KmsClientException>(() => Enrolment("node", NewCertificate("1.crt")).CreateAsync("admin", null, null, Cancel));

        Assert.Equal(stays, Directory.Exists(_machine["out"]));
    }

    [Fact]
    public async Task Repeated_enrolment_keeps_the_KMS_key_of_the_client_and_refuses_days_for_its_own_certificate()
    {
        Enable();
        var (certificate, longest) = (NewCertificate("1.crt"), new string('a', 64));
        await RefusesAsync("A client's name", () => Enrolment(longest + "a", certificate).CreateAsync("admin", null, null, Cancel));
        await RefusesAsync("--days", () => Enrolment("node", certificate, days: 8).CreateAsync("admin", null, null, Cancel));
        Assert.Equal(longest, (await Enrolment(longest, certificate).CreateAsync("admin", null, null, Cancel)).Name);
        Assert.Equal(longest, $"{_calls["CreateKmipClient"]["ClientName"]}");

        await Enrolment("node", certificate).CreateAsync("admin", null, null, Cancel);

        var request = _calls["CreateKmipClient"];
        Assert.Equal($"arn:aws:kms:xx-central-1:{_account}:key/k false", $"{request["KeyId"]} {request["PreferKeyOfScope"]}");
    }

    [Fact]
    public async Task Serve_gives_all_machines_the_key_and_fails_while_the_server_has_its_old_port()
    {
        await File.WriteAllTextAsync(_machine.Files.RsaCertificate, "", Cancel);
        _machine.Files.Records.Change(all =>
            all.With(ServiceSettings.Kind, new ServiceSettings(ServiceSettings.Kmip, "other", 1) { Key = "alias/old" })
                .With(ServiceSettings.Kind, new ServiceSettings(ServiceSettings.Vault, "other", 2))
        );

        await RefusesAsync("KMIP is not ready", () => new KmipSetup(_machine.Layout, new HurriedTime()).ServeAsync(_kms, 15697, "alias/new", Cancel));

        Assert.Equal("alias/new", $"{_calls["DescribeKey"]["KeyId"]}");
        Assert.DoesNotContain("CreateKey", _calls.Keys);
        Assert.Equal(["kmip 1 alias/new", "kmip 15697 alias/new", "vault 2 "], Describe());
        Setup.Disable();
        Assert.Equal("vault 2 ", Assert.Single(Describe()));

        IEnumerable<string> Describe() =>
            _machine.Files.Records.ReadNewest().All(ServiceSettings.Kind).Select(one => $"{one.Service} {one.Port} {one.Key}").Order(StringComparer.Ordinal);
    }

    [Theory]
    [InlineData(ChildReport.EndpointName)]
    [InlineData(ChildReport.KmsName)]
    public async Task Serve_calls_the_KMS_only_when_it_and_the_endpoint_run(string waiting)
    {
        _machine.Servers = [.. _machine.Servers.Where(server => server.Name != waiting), new(waiting, ChildState.Waiting, 0, 1, "it starts")];

        await RefusesAsync("KMIP is not ready: it starts.", () => new KmipSetup(_machine.Layout, new HurriedTime()).ServeAsync(_kms, 15696, null, Cancel));

        Assert.Empty(_calls);
        Assert.NotEqual(0, _machine.Reloads);
    }

    [Fact]
    public async Task Serve_uses_an_existing_default_key_and_refuses_the_port_of_another_program()
    {
        await File.WriteAllTextAsync(_machine.Files.RsaCertificate, "", Cancel);
        _alias = KmipSetup.DefaultKey;
        using var other = new TcpListener(IPAddress.Parse(_address), 0);
        other.Start();

        await RefusesAsync("Another program", () => Setup.ServeAsync(_kms, ((IPEndPoint)other.LocalEndpoint).Port, null, Cancel));
        await Setup.ServeAsync(_kms, 15696, null, Cancel);

        Assert.Equal(KmipSetup.DefaultKey, $"{_calls["DescribeKey"]["KeyId"]}");
        Assert.DoesNotContain("CreateKey", _calls.Keys);
    }

    [Fact]
    public async Task Policy_is_suggested_only_when_the_user_may_neither_get_nor_use_keys()
    {
        Enable();
        _machine.Files.Identities.Change(record => record.WithUser(_account, "app", DateTimeOffset.UtcNow));
        var enrolment = Enrolment("node", NewCertificate("1.crt"));
        var file = _machine["out/kmip-policy.json"];
        var command = OwnCommand.In(_machine.Layout, "iam policy create", "--account", _account, "--user", "app", "kmip-db", "--policy-file", file);

        foreach (var action in (string[])["Get", "Encrypt", "Decrypt", "Locate"])
        {
            var policy = $$"""{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"kmip:{{action}}","Resource":"*"}]}""";
            _machine.Files.Identities.Change(record => record.WithPolicy(record.FindUser(_account, "app"), new UserPolicy("narrow", policy)));

            var client = await enrolment.CreateAsync("app", "db", null, Cancel);

            Assert.Equal(action == "Locate" ? command : null, client.PolicyCommand);
        }
    }

    [Fact]
    public async Task Serve_takes_the_standard_port_can_be_repeated_on_it_and_needs_a_KMS()
    {
        await File.WriteAllTextAsync(_machine.Files.RsaCertificate, "", Cancel);
        _machine.Servers[2] = new(ChildReport.KmipName, ChildState.Running, 0, 1, "") { Address = $"{_address}:5696" };

        var served = await Setup.ServeAsync(_kms, null, "alias/a", Cancel);
        using var own = new TcpListener(served.Listens);
        own.Start();

        Assert.Equal(5696, served.Listens.Port);
        Assert.Equal(served, await Setup.ServeAsync(_kms, null, null, Cancel));
        File.Delete(_machine.Layout.KmsFile);
        await Assert.ThrowsAsync<RefusalException>(() => Setup.ServeAsync(_kms, null, null, Cancel));
    }

    [Fact]
    public async Task New_client_gets_the_configured_key_and_not_that_of_another_client()
    {
        Enable("alias/chosen");
        await Enrolment("node", NewCertificate("1.crt")).CreateAsync("admin", null, "alias/a", Cancel);

        await Enrolment("other", NewCertificate("2.crt")).CreateAsync("admin", null, null, Cancel);

        var request = _calls["CreateKmipClient"];
        Assert.Equal("alias/chosen true", $"{request["KeyId"]} {request["PreferKeyOfScope"]}");
    }

    [Fact]
    public async Task Renewal_lasts_three_years_and_counts_as_a_repetition_only_for_a_day()
    {
        Enable();
        await Enrolment("node", NewCertificate("1.crt")).CreateAsync("admin", null, null, Cancel);
        var clock = new TestClock();
        var renewal = new KmipEnrolment(_machine.Layout, _kms, "node", clock) { Folder = _machine["next"] };

        var renewed = await renewal.RenewAsync(Cancel);
        Assert.Equal(clock.Now.AddDays(1095), renewed.Expires);

        clock.Advance(TimeSpan.FromDays(1));
        Assert.Equal(renewed.Fingerprint, (await renewal.RenewAsync(Cancel)).Fingerprint);

        clock.Advance(TimeSpan.FromSeconds(1));
        await RefusesAsync("is in use", () => renewal.RenewAsync(Cancel));
    }

    [Fact]
    public async Task Enrolment_ignores_the_case_of_the_user_and_its_refusals_name_the_next_command()
    {
        Enable();
        await Enrolment("node", NewCertificate("1.crt")).CreateAsync("ADMIN", null, null, Cancel);

        var again = Enrolment("node");
        await AdvisesAsync(() => again.CreateAsync("admin", null, null, Cancel), "kmip client renew", "node");
        await AdvisesAsync(() => Enrolment("other").CreateAsync("app", null, null, Cancel), "iam user create", "app");
        await AdvisesAsync(() => Enrolment("other").RenewAsync(Cancel), "kmip client list");
        Setup.Disable();
        await AdvisesAsync(() => Enrolment("node").RenewAsync(Cancel), "kmip enable");

        async Task AdvisesAsync(Func<Task> run, string command, params string[] options)
        {
            var refusal = await Assert.ThrowsAsync<RefusalException>(run);
            Assert.Equal(OwnCommand.In(_machine.Layout, command, options), refusal.Remedy);
        }
    }

    [Fact]
    public async Task Serve_needs_a_running_KMIP_server()
    {
        await File.WriteAllTextAsync(_machine.Files.RsaCertificate, "", Cancel);
        var setup = new KmipSetup(_machine.Layout, new HurriedTime());
        var others = _machine.Servers[..2];
        var kmip = _machine.Servers[2];

        _machine.Servers = others;
        await RefusesAsync("the servers do not report it", () => setup.ServeAsync(_kms, 15696, "alias/a", Cancel));
        _machine.Servers = [.. others, kmip with { State = ChildState.Waiting, Cause = "it starts" }];
        await RefusesAsync("not ready: it starts.", () => setup.ServeAsync(_kms, 15696, "alias/a", Cancel));
        _machine.Servers = [.. others, kmip];

        Assert.Equal(15696, (await setup.ServeAsync(_kms, 15696, "alias/a", Cancel)).Listens.Port);
    }

    [Fact]
    public async Task Serve_changes_nothing_while_another_command_changes_the_deployment()
    {
        using var held = await ChangeLock.TakeAsync(_machine.Layout, TimeProvider.System, Cancel);
        var setup = new KmipSetup(_machine.Layout, new HurriedTime());

        await RefusesAsync("Another command", () => setup.ServeAsync(_kms, 15696, null, Cancel));

        Assert.Empty(_calls);
    }

    private static async Task RefusesAsync(string text, Func<Task> run) =>
        Assert.Contains(text, (await Assert.ThrowsAsync<RefusalException>(run)).Message, StringComparison.Ordinal);

    private KmipEnrolment Enrolment(string name, string? certificate = null, int? days = null) =>
        new(_machine.Layout, _kms, name, TimeProvider.System)
        {
            Folder = _machine["out"],
            OwnCertificate = certificate,
            Days = days,
        };

    private void Enable(string key = "alias/kmip")
    {
        var settings = new ServiceSettings(ServiceSettings.Kmip, _machine.Files.Records.Machine, 15696);
        _machine.Files.Records.Change(all => all.With(ServiceSettings.Kind, settings with { Key = key }));
    }

    private string NewCertificate(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(9));
        File.WriteAllText(_machine[name], certificate.ExportCertificatePem());
        return _machine[name];
    }

    private async Task AnswerAsync(HttpContext http)
    {
        var operation = $"{http.Request.Headers["X-Amz-Target"]}".Split('.')[1];
        var request = (await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted))!.AsObject();
        _calls[operation] = request;
        if (operation == "CreateKmipClient" && _refusal is not null)
        {
            http.Response.StatusCode = StatusCodes.Status400BadRequest;
            await http.Response.WriteAsync($$"""{"__type":"{{_refusal}}"}""", http.RequestAborted);
            return;
        }

        if (request["Certificate"] is { } certificate)
        {
            var fingerprint = KmipPeer.FingerprintOf(Convert.FromBase64String($"{certificate}"));
            _fingerprints.Remove(fingerprint);
            _fingerprints.Add(fingerprint);
        }

        var answer = operation switch
        {
            "CreateKey" or "DescribeKey" => new JsonObject { ["KeyMetadata"] = _key.DeepClone() },
            "ListAliases" => new JsonObject { ["Aliases"] = new JsonArray(new JsonObject { ["AliasName"] = _alias }) },
            "CreateKmipClient" or "RenewKmipClient" => DescribeClient(),
            "ListKmipClients" when _fingerprints.Count > 0 => new JsonObject { ["Clients"] = new JsonArray(DescribeClient()) },
            _ => new JsonObject(),
        };
        await http.Response.WriteAsync(answer.ToJsonString(), http.RequestAborted);
    }

    private JsonObject DescribeClient() =>
        new()
        {
            ["ClientName"] = "node",
            ["UserName"] = $"{_calls["CreateKmipClient"]["UserName"]}" is "app" ? "app" : "admin",
            ["Scope"] = "db",
            ["KeyId"] = $"arn:aws:kms:xx-central-1:{_account}:key/k",
            ["Certificates"] = new JsonArray([.. _fingerprints.Select(one => new JsonObject { ["Fingerprint"] = one })]),
        };
}

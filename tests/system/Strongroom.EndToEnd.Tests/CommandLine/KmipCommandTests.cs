using System.Buffers.Binary;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;

namespace Strongroom.EndToEnd.Tests.CommandLine;

/// <summary><c>strongroom kmip</c>, from the first client to the restore of a backup.</summary>
public sealed class KmipCommandTests : IDisposable
{
    private readonly TestDeployment _first = new(),
        _restored = new();
    private readonly Scratch _files = new();

    private string Password => Path.Combine(_first.Dir, "customer", "admin.password");

    [Fact]
    public void Client_keeps_its_key_through_renewal_destruction_and_the_restore_of_a_backup()
    {
        _first.Strongroom("quickstart").MustSucceed();
        Kmip("enable --port 0").MustFail("A port is");
        Kmip("enable --kms-key alias/missing").MustFail("NotFoundException");
        Kmip("enable --port 5697").MustSucceed();
        Assert.Contains(":5697", Kmip("enable").MustSucceed().Output, StringComparison.Ordinal);

        var client = CreateClient();
        var id = $"{Json("object create master --client db")["id"]}";
        var key = Get(client, id);
        CheckLogs(id);
        client = Renew(client);

        Kmip($"object delete {id}").MustFail("may need");
        Kmip("client revoke db").MustSucceed();
        Kmip($"object delete {id}").MustSucceed();
        Assert.Single(Json("object list --destroyed --scope shop").AsArray());
        Assert.Empty(Json("object list --scope other").AsArray());
        Kmip($"object restore {id} --activate").MustSucceed();
        Assert.Empty(Json("object list --destroyed").AsArray());
        Json($"client create node --user db --scope shop --client-cert {_files["b"]}/client.crt --out {_files["own"]}");
        Assert.False(File.Exists(_files["own/client.key"]));

        File.WriteAllText(Path.Combine(_first.Dir, "kms", "records", "set-aside"), "kmip-clients/account/region/lost");
        Assert.Contains(
            "kmip client create",
            _first.Strongroom("kms", "record", "restore", "--from-dir", _restored.Dir).MustSucceed().Errors,
            StringComparison.Ordinal
        );

        File.WriteAllText(Path.Combine(_first.Dir, "kms", "records", "set-aside"), "keys/region/lost");
        string[] giveUp =
        [
            "kms",
            "record",
            "set-aside",
            "--give-up",
            "keys/region/lost",
            "--as",
            "admin",
            "--as-password-file",
            Path.Combine(_first.Dir, "customer", "admin.password"),
        ];
        _first.Strongroom(giveUp).MustSucceed();
        Assert.Contains("is not set aside", _first.Strongroom(giveUp).Errors, StringComparison.Ordinal);

        client["host"] = RestoreAtAnotherAddress();
        Assert.Equal(key, Get(client, id));
    }

    public void Dispose()
    {
        _first.Dispose();
        _restored.Dispose();
        _files.Dispose();
    }

    private JsonNode CreateClient()
    {
        var create = $"client create --user db --scope shop --days 30 --out {_files["a"]}";
        Kmip(create).MustFail("iam user create");
        _first.Strongroom("iam", "user", "create", "db").MustSucceed();

        Kmip($"{create} --kms-key alias/missing").MustFail("NotFoundException");
        Assert.False(Directory.Exists(_files["a"]));

        // The first attempt ends before it learns of the registration. KmipEnrolmentTests has the attempts that end earlier.
        Kmip(create).MustSucceed();
        File.WriteAllText(_files["a/.unregistered"], "");
        var key = File.ReadAllText(_files["a/client.key"]);
        File.Delete(_files["a/client.crt"]);
        Programs.Run("sh", ["-c", Kmip(create).MustSucceed().Errors.Split("$ ")[1]]).MustSucceed();
        var repeated = Kmip($"{create} --for ceph").MustSucceed();
        Assert.Equal(("", key), (repeated.Errors, File.ReadAllText(_files["a/client.key"])));
        Assert.Contains($"rgw crypt kmip client key = {_files["a/client.key"]}", repeated.Output, StringComparison.Ordinal);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_files["a/client.key"]));
        Kmip($"client create --user db --out {_files["other"]}").MustFail("kmip client renew");
        File.WriteAllText(_files["ca.crt"], "another CA");
        Kmip($"client create other --user db --out {_files["."]}").MustFail("is not overwritten");
        return Json(create);
    }

    private void CheckLogs(string id)
    {
        var calls = _first.Strongroom("trail", "list", "--operation", "KmipGet", "--kms-key", id).MustSucceed();
        Assert.Equal(("", true), (calls.Errors, calls.Output.Contains($"object/shop/{id}", StringComparison.Ordinal)));
        _first.Strongroom("evidence", "create", "--out", _files["evidence"], "--as", "admin", "--as-password-file", Password).MustSucceed();
        var sections = JsonNode.Parse(File.ReadAllText(_files["evidence/evidence.json"]))!["sections"]!;
        Assert.Matches($"KMIP client db .*object/shop/{id} .*outside the HSMs", $"{sections["key_exports"]}");
        Assert.Matches($"called CreateKmipKey for .*object/shop/{id}", $"{sections["kms_calls"]}");
    }

    private JsonNode Renew(JsonNode old)
    {
        _first.WaitForText("status", "kmip client renew");
        Kmip($"client renew db --out {_files["a"]}").MustFail("is in use");
        var renewed = Json($"client renew db --out {_files["b"]}");
        Assert.Equal($"{renewed}", $"{Json($"client renew db --out {_files["b"]}")}");
        Kmip($"client revoke db --fingerprint {old["fingerprint"]}").MustSucceed();
        Kmip($"client renew db --out {_files["a"]}").MustFail("was revoked");
        Assert.Equal($"{renewed["fingerprint"]}", $"{Assert.Single(Json("client list").AsArray())!["fingerprint"]}");
        return renewed;
    }

    // The first deployment still runs, so its address is taken.
    private string RestoreAtAnotherAddress()
    {
        _first.Strongroom("backup", "create", "--out", _files["backup"]).MustSucceed();
        var rootKey = Assert.Single(Directory.GetFiles(Path.Combine(_first.Dir, "hsms"), "root.key", SearchOption.AllDirectories));
        _restored.Strongroom("restore", "--backup", _files["backup"], "--ceremony", Path.Combine(_first.Dir, "ceremony"), "--root-key", rootKey).MustSucceed();
        _restored.Strongroom("store", "accept", "--as-password-file", Password).MustSucceed();
        return _restored.WaitForText("status", "KMIP clients at ").Output.Split("KMIP clients at ")[1].Split(':')[0];
    }

    private Finished Kmip(string line) => _first.Strongroom(["kmip", .. line.Split(' ')]);

    private JsonNode Json(string line) => JsonNode.Parse(Kmip(line + " --json").MustSucceed().Output)!;

    // Sends a Get in KMIP 1.0, and returns the Key Material of 32 bytes.
    private static string Get(JsonNode client, string id)
    {
        using var certificate = X509Certificate2.CreateFromPemFile($"{client["folder"]}/client.crt", $"{client["folder"]}/client.key");
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile($"{client["folder"]}/ca.crt");
        using var tcp = new TcpClient($"{client["host"]}", (int)client["port"]!) { ReceiveTimeout = 60_000 };
        using var tls = new SslStream(tcp.GetStream());
        tls.AuthenticateAsClient(
            new SslClientAuthenticationOptions
            {
                TargetHost = $"{client["host"]}",
                ClientCertificates = [certificate],
                CertificateChainPolicy = trust,
            }
        );
        var header = Item("7701", Item("6901", Item("6A02", "00000001") + Item("6B02", "00000000")) + Item("0D02", "00000001"));
        var get = Item("0F01", Item("5C05", "0000000A") + Item("7901", Item("9407", Convert.ToHexString(Encoding.UTF8.GetBytes(id)))));
        tls.Write(Convert.FromHexString(Item("7801", header + get)));
        var head = new byte[8];
        tls.ReadExactly(head);
        var body = new byte[BinaryPrimitives.ReadInt32BigEndian(head.AsSpan(4))];
        tls.ReadExactly(body);
        return Convert.ToHexString(body).Split("4200430800000020") is [_, var rest]
            ? rest[..64]
            : throw new InvalidDataException(Encoding.UTF8.GetString(body));

        static string Item(string tagAndType, string hex) => $"4200{tagAndType}{hex.Length / 2:X8}{hex.PadRight((hex.Length + 15) / 16 * 16, '0')}";
    }
}

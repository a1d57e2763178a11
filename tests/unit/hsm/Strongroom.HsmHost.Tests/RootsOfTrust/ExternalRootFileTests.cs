using System.Text;
using Strongroom.HsmHost.RootsOfTrust.Shares;

namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>Format 2 of root.json, as release 0.8.0 writes it, and its part in backups.</summary>
public sealed class ExternalRootFileTests : IDisposable
{
    private const string Hsm = "hsm-cjjtrkdac5d";
    private const string Stored = """
        {
          "format": 2,
          "rootOfTrust": "pkcs11",
          "shares": {
            "set": {
              "format": 1,
              "id": "a1fdb022dda2603a",
              "threshold": 1,
              "publicKey": "BFYPVeOAUFaKwy2jF+HdtDBY/ePlpJscbcCr5XIl0Brhhqjdak8JIsFpTsmdlBqRhOLJhNzMtljGAHELI3iv5AOy1HHvM38rEOUUQHWzvvVH24McAmPi5C87UecijYzdwQ==",
              "holders": [
                {
                  "name": "ana",
                  "fingerprint": "dnkU070lUVlc3YpmqejtCqQkN5OC+M2zL1q+VGxbgoI="
                }
              ]
            },
            "envelope": "AQS520QIlL2gR3IISeDp0DkDGKgzfcioZAkLknQugSj3cdZdrh/5azH0ywW7iBfCYQdY8FjK34rNh33ted9r1VMPTxb6yi26OG3mQdzdhO7zkz4GPWt10Zb68XhsLKqUnylNiYtT6zd3zQFVx2OfSsmVcMK+zdBCfPjhFW2BlzCwUrHA+XGnU/Ex3YDzIRIlCaNCKF/DbNz0YHEvuKU="
          },
          "tpm": null,
          "passphrase": null,
          "sealedKey": "AQeo2ZajgGlBVuryjqkUsYmg+w/BGTJYwgXxj78PtUjihHB2DSn9FHr1LUMUUOG2v6zHiLSOueGDNxSMNxD+wO+MwIaLFihmS5fJssw=",
          "tag": "AZKCZuiJsD14iynT3e3No00wDuvxD8dNOsv464iRl6UcFDBHq4dEwRZ+EWx/",
          "external": {
            "key": {
              "name": "pkcs11:token=d;id=%01?module-path=/usr/lib/softhsm/libsofthsm2.so\u0026pin-source=/tmp/rt.Hku/pin",
              "variablesFile": "/tmp/rt.Hku/key.env"
            },
            "wrapped": "AStHXs29yvP99jrp/rOmt4yhck7xtwzxRDXXcEdZubK03mop+pHT/nif6ZLTremipYA00MqA91nxymjn9YsLUWWik/+ssuabOZbn3pp7nSP7QPNPzMQLPHvM+SDXTWjTwpZ2v/zCnN6nWtZuqLjRPGUjAmGY5ff1H7fQKiPuV+cziw/k3LACgYjprlFOAdpd2BvKTRGuC9spdHWYHqxFWA/eWK2/KhK6tz/0KRfp7asiYtfrSDcKdtuCtsQ9najTKQAQz+2BxB7MezBFdMdwoC9tZ4gD/KAAkVk16PgBXn2J/rztInostWnmwDgPX+It7sFkn8AbFG8Qfmyohv/NWUg="
          }
        }
        """;

    // The result of the token's decryption.
    private static readonly byte[] Secret = Convert.FromBase64String("QjbqCdJ8ljaPqqEk9M+97pOWGfZWNLRJ9sqt065KTgo=");
    private readonly TestFolder _folder = new();

    [Fact]
    public void Stored_file_opens_and_authenticates_its_key()
    {
        var file = Read(Stored);
        var (name, opener) = new DescribedRootOfTrust(_folder.File("."), Hsm, file).ExportOpener();
        using var root = ShareSlot.Decode(opener).External!.TryOpen(Secret, Hsm)!;

        Assert.True(file.IsSignedBy(root));
        Assert.False(Read(Stored.Replace("token=d", "token=e", StringComparison.Ordinal)).IsSignedBy(root));
        Assert.False(Read(Stored.Replace("key.env", "other.env", StringComparison.Ordinal)).IsSignedBy(root));
        Assert.Equal("shares", name);
        Assert.DoesNotContain("module-path", Encoding.UTF8.GetString(opener), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "missing or invalid")]
    [InlineData(3, "Install a newer release")]
    public void Another_format_is_refused(int format, string cause)
    {
        var changed = Encoding.UTF8.GetString((Read(Stored) with { Format = format }).Encode());
        Assert.Contains(cause, Assert.Throws<State.StateException>(() => Read(changed)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("kms.eu-central-1.amazonaws.com/", false)]
    [InlineData("vpce-1.kms.eu-central-1.vpce.amazonaws.com", false)]
    [InlineData("keys.elb.eu-central-1.amazonaws.com", true)]
    [InlineData("keys.example.com:2226", true)]
    public void Key_at_aws_gets_no_warning_about_cycles(string host, bool warns)
    {
        File.WriteAllText(_folder.File("env"), $"AWS_ENDPOINT_URL=https://{host}\n");
        Assert.Equal(warns, new External.ExternalKey("arn:aws:kms:eu-central-1:111122223333:key/1", _folder.File("env")).MayBeInDeployment());
    }

    public void Dispose() => _folder.Dispose();

    private RootFile Read(string text)
    {
        File.WriteAllText(_folder.File(RootFile.Item), text);
        return RootFile.Find(_folder.File("."))!;
    }
}

using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Devices.ExternalKeys;
using Strongroom.Devices.Pkcs11;

namespace Strongroom.Manage.Tests.Devices;

public sealed class ExternalKeySettingsTests : IDisposable
{
    private const string Paths = "?module-path=/m.so&pin-source=/pin";
    private const string Arn = "arn:aws:kms:xx-central-1:111122223333:key/1";
    private readonly TemporaryDirectory _folder = new();

    [Fact]
    public void Each_attribute_of_a_uri_selects()
    {
        var uri = new Pkcs11Uri(
            "pkcs11:token=a+b%20c;serial=1;manufacturer=maker;model=m;id=%00%ff;object=key;type=private?module-path=/m.so&pin-source=file:///pin"
        );
        var token = new PresentToken(0, "a+b c", "maker", "m", "1", 0);

        Assert.True(uri.Matches(token));
        Assert.DoesNotContain(
            [token with { Label = "x" }, token with { Serial = "x" }, token with { Manufacturer = "x" }, token with { Model = "x" }],
            uri.Matches
        );
        Assert.Equal([0, 0xFF], uri.ToTemplate()[Ck.Attribute.Id]);
        Assert.Equal("key"u8.ToArray(), uri.ToTemplate()[Ck.Attribute.Label]);
        Assert.Equal(("/m.so", "/pin"), (uri.Module, uri.PinFile));
    }

    [Theory]
    [InlineData(Arn, "must begin with pkcs11:")]
    [InlineData("pkcs11:id=1" + Paths, "needs token or serial")]
    [InlineData("pkcs11:token=a" + Paths, "needs id or object")]
    [InlineData("pkcs11:token=a;id=1;id=2" + Paths, "one value for id")]
    [InlineData("pkcs11:token=a;id=1;slot-id=2" + Paths, "attribute slot-id")]
    [InlineData("pkcs11:token=a;id=1;type=public" + Paths, "type=private")]
    [InlineData("pkcs11:token=a;id=1?module-path=m.so&pin-source=/pin", "needs module-path")]
    [InlineData("pkcs11:token=a;id=1?module-path=/m.so&pin-source=|program", "needs pin-source")]
    public void Wrong_uri_is_refused_by_name(string uri, string cause) =>
        Assert.Contains(cause, Assert.Throws<RefusalException>(() => new Pkcs11Uri(uri)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("arn:aws:kms:xx-central-1:111122223333:alias/a", "", "not an alias")]
    [InlineData(Arn, "", "AWS_ENDPOINT_URL is missing")]
    [InlineData(Arn, "AWS_ENDPOINT_URL=https://127.0.0.1", "AWS_ACCESS_KEY_ID is missing")]
    [InlineData(Arn, "AWS_ENDPOINT_URL=http://127.0.0.1", "https://HOST")]
    [InlineData(Arn, "AWS_PROFILE=hidden", "AWS_PROFILE is not supported")]
    [InlineData(Arn, "# comment\n\nexport A=hidden", "Line 3")]
    [InlineData(Arn, "A='hidden'", "Line 1")]
    [InlineData(Arn, "A=hidden", "All users have access", PrivateFile.Everyone)]
    public async Task Wrong_settings_of_a_kms_are_refused_without_their_values(
        string key,
        string variables,
        string cause,
        UnixFileMode mode = PrivateFile.OwnerOnly
    )
    {
        var file = Path.Combine(_folder.Path, "env");
        PrivateFile.Write(file, variables);
        File.SetUnixFileMode(file, mode);
        var kms = new ForeignKmsKey(new(new Layout(_folder.Path), key, file, "hsm-abcdefghijk", IsTrial: true));

        var refused = await Assert.ThrowsAsync<RefusalException>(() => kms.WrapAsync([1], TestContext.Current.CancellationToken));

        Assert.Contains(cause, refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", refused.Message + refused.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-8", "A=\u00FC", null)]
    [InlineData("utf-8", "\uFEFFA=\u00FC \r\n\r\n", null)]
    [InlineData("utf-16", "\uFEFFA=\u00FC\r\n", null)]
    [InlineData("utf-16", "A=\u00FC\r\n", "Save it as UTF-8")]
    [InlineData("latin1", "A=\u00FC\n", "Save it as UTF-8")]
    [InlineData(null, "", "limit of 16 MiB")]
    public void Variables_are_read_as_people_save_them_or_refused_with_the_cause(string? encoding, string text, string? cause)
    {
        var file = encoding is null ? "/dev/zero" : _folder["env"];
        File.WriteAllBytes(_folder["env"], System.Text.Encoding.GetEncoding(encoding ?? "utf-8").GetBytes(text));
        var use = new KeyUse(new Layout(_folder.Path), Arn, file, "hsm-abcdefghijk", IsTrial: false);
        if (cause is null)
        {
            Assert.Equal("\u00FC", use.ReadVariables()["A"]);
            return;
        }

        Assert.Matches($"{file}: .*{cause}", Assert.ThrowsAny<IOException>(use.ReadVariables).Message);
    }

    public void Dispose() => _folder.Dispose();
}

using System.Security.Cryptography;
using System.Text;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Uploads;

public sealed class BackupManifestTests
{
    private static readonly BackupManifest Whole = BackupManifest.Of(Entry('a'), MakerKey, RegionKey);

    [Theory]
    [InlineData("format")]
    [InlineData("id")]
    [InlineData("cluster")]
    [InlineData("hsm")]
    [InlineData("region")]
    [InlineData("mode")]
    [InlineData("HSM type")]
    [InlineData("root of trust")]
    public void Parse_refuses_a_wrong_field(string field)
    {
        var wrong = field switch
        {
            "format" => Whole with { Format = 2 },
            "id" => Whole with { Backup = Entry('b') },
            "cluster" => Whole with { Backup = Entry('a') with { Content = "../cluster" } },
            "hsm" => Whole with { Backup = Entry('a') with { Hsm = "../hsm" } },
            "region" => Whole with { Backup = Entry('a') with { Region = "../region" } },
            "mode" => Whole with { Backup = Entry('a') with { Mode = "other" } },
            "HSM type" => Whole with { Backup = Entry('a') with { HsmType = null! } },
            _ => Whole with { RootOfTrust = "other" },
        };

        Assert.Throws<DamagedManifestException>(() => BackupManifest.Parse(wrong.ToJson(), IdOf('a')));
    }

    [Theory]
    [InlineData("0123456789abcdef", true)]
    [InlineData("0123456789abcde\n", false)]
    public void Parse_drops_hints_with_control_characters(string text, bool isKept)
    {
        var parsed = BackupManifest.Parse((Whole with { RegionKeyId = text, Shares = new(text, 2) }).ToJson(), IdOf('a'));

        Assert.Equal((isKept, isKept), (parsed.RegionKeyId == text, parsed.Shares is not null));
    }

    [Fact]
    public void Root_key_gets_a_new_nonce_when_it_is_encrypted_again()
    {
        var again = BackupManifest.Of(Whole.Backup, MakerKey, RegionKey);

        Assert.NotEqual(Convert.ToHexString(Whole.RootKey!, 0, 12), Convert.ToHexString(again.RootKey!, 0, 12));
    }

    [Fact]
    public void Root_key_opens_only_for_its_backup_its_HSM_and_its_region_key()
    {
        BackupManifest[] changed =
        [
            Whole with
            {
                Backup = Entry('b'),
            },
            Whole with
            {
                Backup = Entry('a') with { Hsm = OtherMaker },
            },
            Whole with
            {
                RootKey = [1],
            },
        ];

        Assert.Equal(MakerKey, Whole.OpenRootKey(RegionKey));
        Assert.Contains("another region key", Assert.Throws<DamagedManifestException>(() => Whole.OpenRootKey(OtherKey)).Message, StringComparison.Ordinal);
        Assert.All(changed, one => Assert.Equal("its card was changed", Assert.Throws<DamagedManifestException>(() => one.OpenRootKey(RegionKey)).Message));
    }

    [Theory]
    [InlineData(true, "file", false, "the region key ")]
    [InlineData(false, "file", false, "the root.key of " + Maker)]
    [InlineData(false, "shares", true, "3 shares of set first")]
    [InlineData(false, "passphrase", false, "the passphrase of " + Maker)]
    [InlineData(false, null, false, "the passphrase or shares of " + Maker)]
    public void Listing_names_the_secret_that_opens_a_backup(bool hasKey, string? root, bool hasShares, string secret)
    {
        var manifest = Whole with { RootKey = hasKey ? Whole.RootKey : null, RootOfTrust = root, Shares = hasShares ? new("first", 3) : null };

        Assert.StartsWith(secret, new ListedBackup(IdOf('a'), manifest, [], null).OpensWith, StringComparison.Ordinal);
    }

    // Manifests of earlier releases must still open.
    [Fact]
    public void Root_key_is_stored_as_fresh_nonce_ciphertext_and_tag()
    {
        var (stored, opened) = (Whole.RootKey!, new byte[MakerKey.Length]);
        using var cipher = new AesGcm(RegionKey, 16);

        cipher.Decrypt(stored.AsSpan(..12), stored.AsSpan(12..^16), stored.AsSpan(^16..), opened, Encoding.UTF8.GetBytes($"{IdOf('a')} {Maker}"));

        Assert.Equal(MakerKey, opened);
        Assert.NotEqual(stored, BackupManifest.Of(Entry('a'), MakerKey, RegionKey).RootKey);
        Assert.Equal("055909b553db80d6", Whole.RegionKeyId);
    }

    [Fact]
    public void Parse_accepts_each_root_of_trust_and_mode_and_drops_incomplete_hints()
    {
        var backup = Entry('a') with { Mode = "NON_FIPS", Tags = [new("key", "value"), new(null!, "value"), new("key", null!)] };

        foreach (var root in new[] { "file", "passphrase", "shares" })
        {
            var parsed = BackupManifest.Parse((Whole with { Backup = backup, RootOfTrust = root, RegionKeyId = "0a" }).ToJson(), IdOf('a'));

            Assert.Equal(root, parsed.RootOfTrust);
            Assert.Equal(backup.Tags[0], Assert.Single(parsed.Backup.Tags));
            Assert.Null(parsed.RegionKeyId);
        }
    }

    [Fact]
    public void Parse_refuses_null_and_accepts_a_backup_without_tags()
    {
        var untagged = Whole with { Backup = Entry('a') with { Tags = null! } };

        Assert.Throws<DamagedManifestException>(() => BackupManifest.Parse("null"u8.ToArray(), IdOf('a')));
        Assert.Empty(BackupManifest.Parse(untagged.ToJson(), IdOf('a')).Backup.Tags);
    }

    [Fact]
    public void Check_tells_whether_there_is_a_root_key_and_names_both_region_keys()
    {
        var damaged = Assert.Throws<DamagedManifestException>(() => Whole.CheckRootKey(OtherKey));

        var (used, given) = (BackupManifest.KeyIdOf(RegionKey), BackupManifest.KeyIdOf(OtherKey));
        Assert.Equal($"it was made with another region key, {used}, than {given}", damaged.Message);
        Assert.True(Whole.CheckRootKey(RegionKey));
        Assert.False(BackupManifest.Of(Entry('a'), null, RegionKey).CheckRootKey(OtherKey));
    }
}

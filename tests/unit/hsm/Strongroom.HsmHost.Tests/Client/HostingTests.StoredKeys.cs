using System.Security.Cryptography;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Strongroom.Client.Keys;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Client;

public sealed partial class HostingTests
{
    private string[] KeyFiles => Directory.GetFiles(_folder.Path, "key-*.xml");

    [Fact]
    public async Task Stored_key_has_no_version_and_opens_as_in_release_0_9()
    {
        using var app = StartAs(await hsms.AddUserAsync());
        Protect(app);
        var stored = XElement.Load(Assert.Single(KeyFiles)).Descendants("encryptedKey").Single();

        Assert.Equal("Strongroom.AspNetCore.HsmXmlDecryptor, Strongroom.AspNetCore", (string?)stored.Parent!.Attribute("decryptorType"));
        var aes = await app.GetRequiredService<HsmKeyStore>().GetAesGcmAsync((string)stored.Attribute("label")!, Cancel);
        Assert.Equal($"0x{aes.Handle:x16}", (string?)stored.Attribute("handle"));
        Assert.NotEmpty(aes.Decrypt(Convert.FromBase64String(stored.Value), "strongroom data protection 1"u8.ToArray()));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Second_user_keeps_the_shared_AES_key_at_a_rollover(bool isOfRelease09, bool hasOwnKey)
    {
        var (owner, guest) = (await hsms.AddUserAsync(), await hsms.AddUserAsync());
        using var first = StartAs(owner);
        var old = Protect(first);
        await using var client = (await hsms.OpenSessionAsync(owner)).Client;
        await client.ShareKeyAsync(await HandleAsync(first), guest, Cancel);
        Expire();
        if (isOfRelease09)
        {
            Edit("encryptedKey", stored =>
            {
                stored.SetAttributeValue("handle", null);
                stored.Parent!.Attribute("decryptorType")!.Value += ", Version=0.9.0.0, Culture=neutral, PublicKeyToken=null";
            });
        }

        using var second = StartAs(guest);
        if (hasOwnKey)
        {
            await second.GetRequiredService<HsmKeyStore>().CreateAesGcmAsync("cookies", Cancel);
        }

        var newer = Protect(second);
        Assert.True(KeyFiles.Length > 1);
        await ExpectReadableAsync(owner, old, newer);
        await ExpectReadableAsync(guest, old, newer);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Deleted_AES_key_is_reported_and_not_replaced_until_it_is_replicated(bool isExpired)
    {
        var user = await hsms.AddUserAsync();
        using var running = StartAs(user);
        var (cookie, handle, keys) = (Protect(running), await HandleAsync(running), running.GetRequiredService<HsmKeyStore>());
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(running)).Status);
        await using var admin = await hsms.Cluster.AdminAsync(Used);
        var copy = await admin.CallAsync<SendReplicaRequest, SendReplicaReply>(new(handle, 0, ""), Cancel);
        await keys.DeleteAsync("cookies", Cancel);
        if (isExpired)
        {
            Expire();
        }

        using var restarted = StartAs(user);
        Assert.ThrowsAny<CryptographicException>(() => Protect(restarted));
        foreach (var health in new[] { await CheckAsync(running), await CheckAsync(restarted) })
        {
            Assert.Equal(HealthStatus.Unhealthy, health.Status);
            Assert.Contains($"0x{handle:x16}", health.Description, StringComparison.Ordinal);
        }

        Assert.Single(KeyFiles);
        Assert.Empty(await keys.ListAsync(Cancel));
        Assert.Equal(handle, (await admin.CallAsync<ReceiveReplicaRequest, ReceiveReplicaReply>(new(copy.Path, copy.Content), Cancel)).Key);
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(restarted)).Status);
        await Waiting.UntilAsync(() => Record.Exception(() => restarted.GetDataProtector("cookies").Unprotect(cookie)) is null);
    }

    [Theory]
    [InlineData("ciphertext")]
    [InlineData("type")]
    [InlineData("user")]
    public async Task Unreadable_key_is_replaced_only_after_it_is_revoked(string changed)
    {
        var user = await hsms.AddUserAsync();
        using (var first = StartAs(user))
        {
            Protect(first);
        }

        switch (changed)
        {
            case "ciphertext":
                Edit("encryptedKey", stored => stored.Value = "AAAA" + stored.Value);
                break;
            case "type":
                Edit("encryptedKey", stored => stored.Parent!.SetAttributeValue("decryptorType", "Absent, Absent"));
                break;
            default:
                user = await hsms.AddUserAsync();
                break;
        }

        using var second = StartAs(user);
        var manager = second.GetRequiredService<IKeyManager>();
        Assert.Throws<CryptographicException>(() => manager.CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(90)));
        Assert.Equal(HealthStatus.Unhealthy, (await CheckAsync(second)).Status);
        manager.RevokeKey(Assert.Single(manager.GetAllKeys()).KeyId);
        using var third = StartAs(user);
        await ExpectReadableAsync(user, Protect(third));
    }

    [Theory]
    [InlineData("label", "renamed")]
    [InlineData("handle", "0x0000000000123456")]
    public async Task Key_is_found_when_its_label_or_its_handle_has_changed(string attribute, string value)
    {
        var user = await hsms.AddUserAsync();
        using var app = StartAs(user);
        var cookie = Protect(app);
        Edit("encryptedKey", stored => stored.SetAttributeValue(attribute, value));
        await ExpectReadableAsync(user, cookie);
    }

    [Fact]
    public async Task Unencrypted_key_gets_a_warning_until_it_is_revoked()
    {
        DataProtectionProvider.Create(new DirectoryInfo(_folder.Path)).CreateProtector("cookies").Protect("ana");
        using var app = StartAs(await hsms.AddUserAsync());
        Protect(app);
        var manager = app.GetRequiredService<IKeyManager>();
        var unencrypted = Assert.Single(manager.GetAllKeys()).KeyId;
        manager.CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(90));

        Assert.Equal(HealthStatus.Degraded, (await CheckAsync(app)).Status);
        Assert.Single(_logged, line => line.StartsWith($"The data protection key {unencrypted} is stored without", StringComparison.Ordinal));
        manager.RevokeKey(unencrypted);
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(app)).Status);
    }

    private static string Protect(ServiceProvider app) => app.GetDataProtector("cookies").Protect("ana");

    private static async Task<ulong> HandleAsync(ServiceProvider app) => (await app.GetRequiredService<HsmKeyStore>().GetAesGcmAsync("cookies", Cancel)).Handle;

    private ServiceProvider StartAs(string user) => Start($"User={user}", $"Password={TwoHsms.Password}");

    private async Task ExpectReadableAsync(string user, params string[] cookies)
    {
        using var app = StartAs(user);
        Assert.All(cookies, cookie => Assert.Equal("ana", app.GetDataProtector("cookies").Unprotect(cookie)));
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(app)).Status);
    }

    private void Expire() => Edit("expirationDate", date => date.SetValue(DateTimeOffset.UtcNow.AddDays(-1)));

    private void Edit(string element, Action<XElement> change)
    {
        var path = Assert.Single(KeyFiles);
        var key = XElement.Load(path);
        change(key.Descendants(element).Single());
        key.Save(path + ".new");
        File.Move(path + ".new", path, overwrite: true);
    }
}

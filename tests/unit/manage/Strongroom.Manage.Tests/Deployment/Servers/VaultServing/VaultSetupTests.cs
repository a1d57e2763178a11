using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.VaultServing;

namespace Strongroom.Manage.Tests.Deployment.Servers.VaultServing;

public sealed class VaultSetupTests : IAsyncDisposable
{
    private readonly ScriptedMachine _machine = new();
    private readonly TestClock _clock = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private VaultSetup Setup => new(_machine.Layout, _clock);

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Theory]
    [InlineData(true, 8200)]
    [InlineData(false, 0)]
    [InlineData(false, 65536)]
    [InlineData(false, EndpointRecord.DefaultPort)]
    public async Task Serve_refuses_plain_HTTP_and_unusable_ports(bool plainHttp, int port)
    {
        _machine.AddEndpoint(plainHttp);

        await Assert.ThrowsAsync<RefusalException>(() => Setup.ServeAsync(port, Cancel));

        Assert.Throws<RefusalException>(() => Setup.Read());
        Assert.Throws<RefusalException>(() => Setup.CreateToken("user", "a"));
    }

    [Fact]
    public async Task Serve_stores_the_port_and_region_and_reloads()
    {
        var address = _machine.AddEndpoint();

        Assert.Equal($"{address}:18200", await Setup.ServeAsync(18200, Cancel));

        Assert.Equal(($"{address}:18200", 1), ($"{Setup.Read().Listens}", _machine.Reloads));
        var settings = ServiceSettings.Find(_machine.Files.Records, ServiceSettings.Vault);
        Assert.Equal(EndpointRecord.DefaultRegion, settings!.Region);
    }

    [Fact]
    public async Task Tokens_are_stored_as_hashes_and_deleted_by_name()
    {
        await EnableAsync();
        var token = Setup.CreateToken("user-1", "b");
        _clock.Advance(TimeSpan.FromSeconds(1));
        Setup.CreateToken("user-2", "a");

        Assert.Throws<RefusalException>(() => Setup.CreateToken("user-3", "a"));
        Assert.Equal(["b", "a"], Setup.Read().Tokens.Select(one => one.Name));

        Setup.DeleteToken("a");

        var left = Assert.Single(Setup.Read().Tokens);
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token)));
        Assert.Equal((hash, "user-1"), (left.Hash, left.UserId));
        Assert.Equal((_clock.Start, _machine.Files.Records.Machine), (left.Created, left.Machine));
        Assert.Matches(@"^hvs\.[A-Za-z0-9]{43}$", token);
        Assert.Throws<RefusalException>(() => Setup.DeleteToken("a"));
    }

    [Fact]
    public async Task AddSecret_refuses_reserved_mounts_and_bad_paths()
    {
        await EnableAsync();
        string[] mounts = ["transit", "sys", "auth", "retired", "a/b", "", new('a', 65)];

        foreach (var mount in mounts)
        {
            await Assert.ThrowsAsync<RefusalException>(() => AddAsync(mount, "id", "key"));
        }

        await Assert.ThrowsAsync<RefusalException>(() => AddAsync("kv", "a b", "key"));
        Assert.Empty(Setup.Read().Secrets);
    }

    [Fact]
    public async Task AddSecret_replaces_a_secret_only_before_its_first_use()
    {
        await EnableAsync();
        Put("unused", null, "other");
        Put("used", "data key", "other");

        await AddAsync("kv", "unused", "new");
        await Assert.ThrowsAsync<RefusalException>(() => AddAsync("kv", "used", "new"));

        Assert.Equal(["unused new", "used key"], Describe(secret => $"{secret.Id} {secret.Key}"));
    }

    [Fact]
    public async Task AddSecret_keeps_the_data_key_when_it_is_repeated()
    {
        await EnableAsync();
        Put("used", "data key", "other");

        await AddAsync("kv", "used", "key");

        Assert.Equal("data key", Assert.Single(Setup.Read().Secrets).Ciphertext);
    }

    [Fact]
    public async Task AddSecret_changes_nothing_without_a_data_key()
    {
        await EnableAsync();
        await AddAsync("kv", "unread", "key");
        static KmsAccess FindAccess() => throw new KmsClientException("no credentials");

        foreach (var id in new[] { "new", "unread" })
        {
            var refusal = await Assert.ThrowsAsync<RefusalException>(() => Setup.AddSecretAsync("kv", id, "other", FindAccess, Cancel));
            Assert.EndsWith("got no data key. no credentials", refusal.Message, StringComparison.Ordinal);
        }

        Assert.Equal(["kv/unread key generated"], Describe(secret => $"{secret.Path} {secret.Key} {secret.Ciphertext}"));
    }

    [Fact]
    public async Task AddSecret_refuses_a_key_that_the_KMS_lacks()
    {
        await EnableAsync();
        _machine.AnswerKms = request =>
        {
            _clock.Advance(TimeSpan.FromSeconds(2));
            return ScriptedMachine.Healthy with { IsKeyMissing = request.FindKey == "alias/none" };
        };

        await Assert.ThrowsAsync<RefusalException>(() => AddAsync("kv", "a", "alias/none"));

        Assert.Empty(Setup.Read().Secrets);
    }

    [Fact]
    public async Task Rename_keeps_the_data_key_and_its_first_path()
    {
        await EnableAsync();
        Put("a", "data key", "other");
        Put("taken", "another", "other");

        Assert.Throws<RefusalException>(() => Setup.RenameSecret("kv", "none", null, "kv", "b"));
        Assert.Throws<RefusalException>(() => Setup.RenameSecret("kv", "a", null, "kv", "taken"));
        Setup.RenameSecret("kv", "a", null, "kv", "b");
        Setup.RenameSecret("kv", "b", null, "retired", "c");

        var moved = Assert.Single(Setup.Read().Secrets, secret => secret.Id != "taken");
        Assert.Equal("retired/c data key kv/a", $"{moved.Path} {moved.Ciphertext} {moved.FirstPath}");
        Assert.Null(moved.Separated);
    }

    [Fact]
    public async Task Rename_moves_only_the_machines_that_share_the_chosen_data_key()
    {
        await EnableAsync();
        Put("a", "first", "m1");
        Put("a", "first", "m2");
        Put("a", "second", "m3");

        Assert.Throws<RefusalException>(() => Setup.RenameSecret("kv", "a", null, "kv", "b"));
        Setup.RenameSecret("kv", "a", "m2", "kv", "b");

        Assert.Equal(
            ["a m3 second False", "b m1 first True", "b m2 first True"],
            Describe(secret => $"{secret.Id} {secret.Machine} {secret.Ciphertext} {secret.Separated is not null}")
        );

        Setup.RenameSecret("kv", "b", "m1", "kv", "c");
        var renamedAgain = Describe(secret => $"{secret.Id} {secret.Separated is not null}");
        Assert.Equal(["a False", "c True", "c True"], renamedAgain);
    }

    [Fact]
    public async Task Secrets_are_listed_oldest_first_and_can_have_the_longest_names()
    {
        await EnableAsync();
        var longest = "z-_" + new string('Z', 61);
        await AddAsync(longest, longest, "first");
        _clock.Advance(TimeSpan.FromSeconds(1));
        await AddAsync("a", "b", "second");

        var secrets = Setup.Read().Secrets;

        Assert.Equal([$"{longest}/{longest} first", "a/b second"], secrets.Select(secret => $"{secret.Path} {secret.Key}"));
        Assert.Equal((_clock.Now, _machine.Files.Records.Machine), (secrets[1].Created, secrets[1].Machine));
    }

    [Fact]
    public async Task Rename_takes_the_copy_of_this_machine_and_drops_unused_ones()
    {
        await EnableAsync();
        Put("a", "own", _machine.Files.Records.Machine);
        Put("a", "foreign", "m1");
        Put("a", null, "m2");
        Put("single", "third", "m1");

        Assert.Throws<RefusalException>(() => Setup.RenameSecret("kv", "single", "m2", "kv", "c"));
        Assert.Throws<RefusalException>(() => Setup.RenameSecret("kv", "a", null, "sys", "b"));
        Setup.RenameSecret("kv", "a", null, "kv", "b");

        Assert.Equal(["a foreign", "b own", "single third"], Describe(secret => $"{secret.Id} {secret.Ciphertext}"));
    }

    [Fact]
    public async Task Serve_refuses_a_port_in_use_unless_it_is_the_present_one()
    {
        var address = _machine.AddEndpoint();
        await Setup.ServeAsync(18200, Cancel);
        using var own = new TcpListener(address, 18200);
        using var other = new TcpListener(address, 0);
        own.Start();
        other.Start();

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Setup.ServeAsync(((IPEndPoint)other.LocalEndpoint).Port, Cancel));

        Assert.StartsWith("Another program", refusal.Message, StringComparison.Ordinal);
        Assert.Equal($"{address}:18200", await Setup.ServeAsync(18200, Cancel));
    }

    [Fact]
    public async Task Thousandth_token_is_the_last()
    {
        await EnableAsync();
        var tokens = Enumerable.Range(1, 999).Select(number => new VaultToken($"{number:x64}", "user", $"{number}", _clock.Now, "other"));
        _machine.Files.Records.Change(all => tokens.Aggregate(all, (next, token) => next.With(VaultToken.Kind, token)));

        Setup.CreateToken("user", "last");

        Assert.Equal("There are 1000 tokens, which is the maximum.", Assert.Throws<RefusalException>(() => Setup.CreateToken("user", "more")).Message);
    }

    [Fact]
    public async Task AddSecret_checks_the_path_first_and_waits_for_a_new_key()
    {
        await EnableAsync();
        var (setup, asked) = (new VaultSetup(_machine.Layout, new HurriedTime()), 0);
        _machine.AnswerKms = request => ScriptedMachine.Healthy with { IsKeyMissing = request.FindKey == "alias/new" && ++asked == 1 };

        await Assert.ThrowsAsync<RefusalException>(() => AddAsync("sys", "a", "alias/new", setup));
        Assert.Equal(0, asked);

        await AddAsync("kv", "a", "alias/new", setup);
        Assert.Equal((2, "kv/a"), (asked, Assert.Single(Setup.Read().Secrets).Path));
    }

    [Theory]
    [InlineData(false, "generated True")]
    [InlineData(true, "of a rival False")]
    public async Task AddSecret_asks_in_the_served_region_and_yields_to_another_command(bool hasRival, string stored)
    {
        await EnableAsync();
        List<string> signatures = [];
        await using var server = await ScriptedServer.StartAsync(http =>
        {
            signatures.Add($"{http.Request.Headers.Authorization}");
            if (hasRival)
            {
                Put("a", "of a rival", _machine.Files.Records.Machine);
            }

            return http.Response.WriteAsync("""{"CiphertextBlob":"generated"}""", http.RequestAborted);
        });
        var access = new KmsAccess(server.Url, "xx-other-1", "id", "secret", null, null);

        await Setup.AddSecretAsync("kv", "a", "key", () => access, Cancel);
        await Setup.AddSecretAsync("kv", "a", "key", () => access, Cancel);

        Assert.Contains($"/{EndpointRecord.DefaultRegion}/", Assert.Single(signatures), StringComparison.Ordinal);
        Assert.Equal(stored, Assert.Single(Describe(secret => $"{secret.Ciphertext} {secret.IsUnread}")));
    }

    [Theory]
    [InlineData(null, "kv/a")]
    [InlineData("kv/first", "kv/first")]
    public async Task Replaced_data_key_is_retired_with_the_path_that_decrypts_it(string? firstPath, string kept)
    {
        await EnableAsync();
        var unread = new VaultSecret("kv", "a", "key", "old", _clock.Now, "m1") { IsUnread = true };
        _machine.Files.Records.Change(all => all.With(VaultSecret.Kind, unread with { FirstPath = firstPath }));

        await AddAsync("kv", "a", "new");

        var retired = Assert.Single(Setup.Read().Secrets, secret => secret.Ciphertext == "old");
        Assert.Equal($"retired {kept}", $"{retired.Mount} {retired.FirstPath}");
    }

    [Fact]
    public async Task AddSecret_is_a_repetition_when_it_names_the_key_of_the_ciphertext_by_its_id()
    {
        await EnableAsync();

        // The shortest ciphertext of a key whose id has only zeros.
        byte[] ciphertext = [2, .. new byte[77]];
        Put("a", Convert.ToBase64String(ciphertext), "other");

        await AddAsync("kv", "a", $"{Guid.Empty}");

        Assert.Equal("key", Assert.Single(Setup.Read().Secrets).Key);
    }

    [Fact]
    public async Task Serve_names_development_mode_as_the_reason_for_plain_HTTP()
    {
        _machine.AddEndpoint(plainHttp: true);
        Assert.Contains("(--plain-http)", await FindReasonAsync(), StringComparison.Ordinal);

        DevelopmentRecord.Default.Write(_machine.Layout);
        Assert.StartsWith("Development mode", await FindReasonAsync(), StringComparison.Ordinal);

        async Task<string> FindReasonAsync() => (await Assert.ThrowsAsync<RefusalException>(() => Setup.ServeAsync(18200, Cancel))).Message;
    }

    [Fact]
    public void Change_advises_vault_enable_without_an_endpoint_and_when_only_KMIP_is_served()
    {
        var advice = $"vault enable --dir {_machine.Layout.Root}";
        Assert.EndsWith(advice, FindAdvice(), StringComparison.Ordinal);

        _machine.AddEndpoint();
        var kmip = new ServiceSettings(ServiceSettings.Kmip, _machine.Files.Records.Machine, 5696);
        _machine.Files.Records.Change(all => all.With(ServiceSettings.Kind, kmip));
        Assert.EndsWith(advice, FindAdvice(), StringComparison.Ordinal);

        string? FindAdvice() => Assert.Throws<RefusalException>(() => Setup.CreateToken("user", "a")).Remedy;
    }

    [Fact]
    public async Task Rename_keeps_unused_secrets_at_other_paths_and_names_a_missing_one()
    {
        await EnableAsync();
        Put("a", null, "m1");
        Put("unused", null, "m1");

        Setup.RenameSecret("kv", "a", null, "kv", "b");

        Assert.Equal(["b", "unused"], Describe(secret => secret.Id));
        var refusal = Assert.Throws<RefusalException>(() => Setup.RenameSecret("kv", "a", null, "new", "c"));
        Assert.Equal("There is no secret kv/a.", refusal.Message);
    }

    [Fact]
    public async Task Each_replaced_data_key_is_retired_at_its_own_path()
    {
        await EnableAsync();
        foreach (var ciphertext in new[] { "first", "second" })
        {
            var unread = new VaultSecret("kv", "a", "key", ciphertext, _clock.Now, _machine.Files.Records.Machine);
            _machine.Files.Records.Change(all => all.With(VaultSecret.Kind, unread with { IsUnread = true }));
            await AddAsync("kv", "a", "new");
        }

        var secrets = Describe(secret => $"{secret.Mount} {secret.Ciphertext}");
        Assert.Equal(["kv generated", "retired first", "retired second"], secrets);
    }

    [Fact]
    public async Task AddSecret_asks_again_after_a_transient_failure()
    {
        await EnableAsync();
        var calls = 0;
        await using var server = await ScriptedServer.StartAsync(http =>
        {
            http.Response.StatusCode = Interlocked.Increment(ref calls) == 1 ? 503 : 200;
            return http.Response.WriteAsync("""{"CiphertextBlob":"generated"}""", http.RequestAborted);
        });
        var access = new KmsAccess(server.Url, "xx-other-1", "id", "secret", null, null);
        var clock = new TestClock();

        var generating = new VaultSetup(_machine.Layout, clock).AddSecretAsync("kv", "a", "key", () => access, Cancel);
        clock.Advance(await clock.NextWaitAsync());

        await generating;
        Assert.Equal("generated", Assert.Single(Setup.Read().Secrets).Ciphertext);
    }

    private async Task EnableAsync()
    {
        _machine.AddEndpoint();
        await Setup.ServeAsync(18200, Cancel);
    }

    private async Task AddAsync(string mount, string id, string kmsKey, VaultSetup? setup = null)
    {
        await using var kms = await ScriptedServer.StartAsync(http => http.Response.WriteAsync("""{"CiphertextBlob":"generated"}""", http.RequestAborted));
        await (setup ?? Setup).AddSecretAsync(mount, id, kmsKey, () => new(kms.Url, "xx-other-1", "id", "secret", null, null), Cancel);
    }

    private string[] Describe(Func<VaultSecret, string> text) => [.. Setup.Read().Secrets.Select(text).Order(StringComparer.Ordinal)];

    private void Put(string id, string? ciphertext, string machine) =>
        _machine.Files.Records.Change(all => all.With(VaultSecret.Kind, new VaultSecret("kv", id, "key", ciphertext, _clock.Now, machine)));
}

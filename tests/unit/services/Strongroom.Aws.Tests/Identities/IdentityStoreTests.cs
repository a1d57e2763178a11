using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Tests.Identities;

public sealed class IdentityStoreTests : IDisposable
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    private readonly string _folder = Directory.CreateTempSubdirectory("sr-identities-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Change_by_another_process_is_visible_immediately()
    {
        var server = new IdentityStore(_folder);
        var command = new IdentityStore(_folder);
        var account = command.Change(record => record).Accounts[0];
        for (var i = 0; i < 20; i++)
        {
            command.Change(record => record.WithUser(account, $"user{i}", Now));
            Assert.Equal(i + 1, server.Read().Record.Users.Length);
        }

        Assert.Same(server.Read(), server.Read());
    }

    [Fact]
    public void Running_server_uses_the_users_and_the_root_key_of_a_restored_folder()
    {
        var server = new IdentityStore(_folder);
        server.Change(record => record);
        _ = server.Read();
        var sessions = new SessionTokens(server);
        var before = sessions.Issue("AKIA", Now, TimeSpan.FromHours(1));
        Assert.NotNull(sessions.Open(before.Token, before.Session.KeyId));

        Array.ForEach(Directory.GetFiles(_folder), File.Delete);
        var restored = new IdentityStore(_folder);
        var account = restored.Change(record => record).Accounts[0];
        var after = new SessionTokens(restored).Issue("AKIA", Now, TimeSpan.FromHours(1));

        Assert.Equal(account, server.Read().Record.Accounts[0]);
        Assert.Null(sessions.Open(before.Token, before.Session.KeyId));
        Assert.NotNull(sessions.Open(after.Token, after.Session.KeyId));
        server.Change(record => record.WithUser(account, "new", Now));
        Assert.Equal("new", Assert.Single(restored.Read().Record.Users).Name);
    }

    [Fact]
    public async Task First_simultaneous_commands_use_the_same_key()
    {
        for (var turn = 0; turn < 10; turn++)
        {
            var file = Path.Combine(_folder, $"{turn}.key");
            using var start = new Barrier(4);
            var seals = await Task.WhenAll(
                Enumerable
                    .Range(0, 4)
                    .Select(_ =>
                        Task.Factory.StartNew(
                            () =>
                            {
                                start.SignalAndWait();
                                using var root = ServerRoot.OpenOrCreate(file);
                                return root.Seal("test", "x"u8);
                            },
                            TestContext.Current.CancellationToken,
                            TaskCreationOptions.LongRunning,
                            TaskScheduler.Default
                        )
                    )
            );
            using var kept = ServerRoot.Open(file);
            Assert.All(seals, sealedText => Assert.NotNull(kept.Open("test", sealedText)));
        }
    }

    [Fact]
    public void Users_keys_and_policies_have_limits_and_valid_names()
    {
        var store = new IdentityStore(_folder);
        var account = store.Change(record => record).Accounts[0];
        var record = store.Change(old => old.WithUser(account, "alice", Now));
        Assert.Throws<IdentityException>(() => record.WithUser(account, "Alice", Now));
        Assert.Throws<IdentityException>(() => record.WithUser(account, "a/b", Now));
        Assert.Throws<IdentityException>(() => record.FindUser(account, "bob"));
        record = record.WithKey(record.FindUser(account, "alice"), UniqueId.NewAccessKey(Now));
        record = record.WithKey(record.FindUser(account, "alice"), UniqueId.NewAccessKey(Now));
        Assert.Throws<IdentityException>(() => record.WithKey(record.FindUser(account, "alice"), UniqueId.NewAccessKey(Now)));
        record = record.WithoutKey(record.FindUser(account, "alice").Keys[0].Id);
        Assert.Single(record.FindUser(account, "alice").Keys);
        Assert.Throws<IdentityException>(() => record.WithoutKey("AKIANONE"));
        Assert.Throws<IdentityException>(() => record.WithPolicy(record.FindUser(account, "alice"), new UserPolicy("p", "{}")));
        record = record.WithPolicy(record.FindUser(account, "alice"), new UserPolicy("p", """{"Statement":[]}"""));
        record = record.WithPolicy(record.FindUser(account, "alice"), new UserPolicy("p", """{"Version":"2012-10-17","Statement":[]}"""));
        Assert.Single(record.FindUser(account, "alice").Policies);
        var withPolicy = record.FindUser(account, "alice");
        Assert.Empty(record.WithPolicies(withPolicy, IdentityChanges.RemovePolicy(withPolicy.Policies, "p")).FindUser(account, "alice").Policies);
        Assert.Empty(record.WithoutUser(record.FindUser(account, "alice")).Users);
    }

    [Fact]
    public void Stored_identities_are_encrypted()
    {
        var store = new IdentityStore(_folder);
        var account = store.Change(record => record).Accounts[0];
        store.Change(record => record.WithUser(account, "alice", Now));
        var file = Path.Combine(_folder, "records.sealed");
        var content = File.ReadAllBytes(file);
        Assert.DoesNotContain("alice", System.Text.Encoding.Latin1.GetString(content), StringComparison.Ordinal);
        content[^1] ^= 1;
        File.WriteAllBytes(file, content);
        var other = new IdentityStore(_folder);
        Assert.Contains("was changed", Assert.Throws<IdentityException>(other.Read).Message, StringComparison.Ordinal);
        File.SetUnixFileMode(Path.Combine(_folder, "root.key"), UnixFileMode.UserRead | UnixFileMode.GroupRead);
        Assert.Contains("chmod 600", Assert.Throws<IdentityException>(new IdentityStore(_folder).Read).Message, StringComparison.Ordinal);
    }
}

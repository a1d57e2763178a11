using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Crypto;
using Strongroom.Kms.Machines;
using Strongroom.Kms.Records;
using Strongroom.Store;
using Strongroom.Store.Sealing;
using Strongroom.Xks;

namespace Strongroom.Kms.Tests.Machines;

/// <summary>A server starts late, after admins have given up the history in which it saw a change.</summary>
public sealed class WithdrawalsTests : IDisposable
{
    private const string Account = "000000000001";
    private const string LoginPath = "console-logins/AIDAANNA/a";

    private readonly TestFolder _folder = new();
    private readonly SecretBuffer _anchorKey = SecretBuffer.Random(32);
    private readonly ClusterKeys _keys = new(new StoreClusterId("cluster-testtesttes"));

    public WithdrawalsTests() => _keys.Add(1, SecretBuffer.Random(ClusterKeys.KeyLength));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _keys.Dispose();
        _anchorKey.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Disabled_access_key_is_disabled_again_unless_it_was_enabled_since(bool isEnabledSince)
    {
        await LoseAsync(Anna(isDisabled: false), Anna(isDisabled: true), Anna(isDisabled: !isEnabledSince));

        var keys = (await RepeatAsync(Anna(isDisabled: false))).Identities()!.Users[0].Keys;

        Assert.Equal(!isEnabledSince, keys[0].IsDisabled);
        Assert.False(keys[1].IsDisabled);

        static RecordSet Anna(bool isDisabled)
        {
            AccessKey[] both = [new("AKIAONE", "secret", default, isDisabled), new("AKIATWO", "secret", default)];
            var user = new Aws.Identities.User(Account, "anna", "AIDAANNA", default, both, []);
            return RecordSet.Empty.WithIdentities(new(1, [Account], [user]));
        }
    }

    [Fact]
    public async Task Revoked_console_password_is_deleted_again_but_a_later_one_stays()
    {
        await LoseAsync(Login("AAAA"), RecordSet.Empty);

        Assert.Null((await RepeatAsync(Login("AAAA"))).ContentOf(LoginPath));
        Assert.NotNull((await RepeatAsync(Login("BBBB"))).ContentOf(LoginPath));

        static RecordSet Login(string salt)
        {
            var content = Encoding.UTF8.GetBytes($$"""{"user_id":"AIDAANNA","salt":"{{salt}}"}""");
            return RecordSet.Empty.Apply([new RecordWrite(LoginPath, content)]);
        }
    }

    [Fact]
    public async Task Ended_sessions_are_ended_again_unless_their_key_was_replaced_since()
    {
        var ended = SessionKey.New();
        var older = RecordSet.Empty.With(SessionKey.Kind, ended).With(SessionKey.Kind, ended with { Name = "b" });
        await LoseAsync(older, SessionKey.EndAll(older));

        var key = Assert.Single((await RepeatAsync(older)).All(SessionKey.Kind));

        Assert.NotEqual(ended.Key, key.Key);
        Assert.True(key.EndedOthers);
        var replacedSince = SessionKey.EndAll(older);
        Assert.Same(replacedSince, await RepeatAsync(replacedSince));
    }

    [Fact]
    public async Task XKS_store_loses_its_deleted_credential_and_admits_nobody_when_its_principals_were_replaced()
    {
        XksCredential[] credentials = [new("KEPT", "secret", default), new("DELETED", "secret", default)];
        var store = new XksStore("/kms/xks/v1", credentials, ["key"], ["arn:former"]);
        var changed = store with { Credentials = [credentials[0]], Principals = ["arn:next"] };
        var older = RecordSet.Empty.With(XksStore.Kind, store);
        await LoseAsync(older, older.With(XksStore.Kind, changed));

        var repeated = Assert.Single((await RepeatAsync(older)).All(XksStore.Kind));

        Assert.Equal("KEPT", Assert.Single(repeated.Credentials).AccessKeyId);
        Assert.Equal("nobody", Assert.Single(repeated.Principals));
    }

    [Fact]
    public async Task Replaced_policy_texts_are_reported_until_they_are_edited_and_not_deleted()
    {
        var older = Policies("wide");
        await LoseAsync(older, Policies("narrow"));
        await using var accepted = await OpenAsync("accepted");
        var withdrawals = WithdrawalsAt(accepted);

        Assert.Empty(withdrawals.PlanRepeatedDeletions(older));
        string[] expected = [$"managed-policies/{Account}/readers", $"roles/{Account}/app", $"users/{Account}/anna"];
        withdrawals.RecordRevokedRights(Policies("narrow"), older);
        Assert.Equal(expected, withdrawals.UndonePolicies);

        var restarted = WithdrawalsAt(accepted);
        restarted.RecordRevokedRights(older, older);
        Assert.Equal(expected, restarted.UndonePolicies);

        restarted.RecordRevokedRights(older, Policies("narrow"));
        Assert.Empty(restarted.UndonePolicies);

        static RecordSet Policies(string text)
        {
            PolicyVersion[] versions = [new("wide", "wide", default), new("narrow", "narrow", default)];
            var managed = new ManagedPolicy(Account, "readers", "ANPAREADERS", default, versions, text, 2);
            var user = new Aws.Identities.User(Account, "anna", "AIDAANNA", default, [], [new("inline", text)]);
            var role = new Aws.Identities.Role(Account, "app", "AROAAPP", default, text, [], 3600);
            return RecordSet.Empty.WithIdentities(new(1, [Account], [user], [role]) { ManagedPolicies = [managed] });
        }
    }

    [Theory]
    [InlineData("inline")]
    [InlineData("attached")]
    [InlineData("member")]
    public async Task Added_policy_is_reported_until_its_holder_is_edited(string kind)
    {
        await LoseAsync(Staff(), Staff("deny"));
        await using var accepted = await OpenAsync("accepted");
        var withdrawals = WithdrawalsAt(accepted);

        // An edit from before the server's start does not count, because nobody knew of the loss.
        Assert.Empty(withdrawals.PlanRepeatedDeletions(Staff("unrelated")));
        withdrawals.RecordRevokedRights(Staff("deny"), Staff("unrelated"));
        Assert.Equal($"groups/{Account}/staff", Assert.Single(withdrawals.UndonePolicies));

        var edited = Staff("unrelated", "another deny");
        withdrawals.RecordRevokedRights(Staff("unrelated"), edited);
        Assert.Empty(withdrawals.UndonePolicies);

        var restarted = WithdrawalsAt(accepted);
        restarted.RecordRevokedRights(edited, edited);
        Assert.Empty(restarted.UndonePolicies);

        RecordSet Staff(params string[] entries)
        {
            var empty = new Aws.Identities.Group(Account, "staff", [], []);
            var staff = kind switch
            {
                "inline" => empty with { Policies = [.. entries.Select(text => new UserPolicy(text, text))] },
                "attached" => empty with { Attached = entries },
                _ => empty with { Members = entries },
            };
            return RecordSet.Empty.WithIdentities(new(1, [Account], [], Groups: [staff]));
        }
    }

    // Lets the server see these states in a store whose head the accepted store lacks.
    private async Task LoseAsync(params RecordSet[] states)
    {
        await using var lost = await OpenAsync("lost");
        await lost.ChangeAsync(PutAnything, Cancel);
        var withdrawals = WithdrawalsAt(lost);
        foreach (var (before, after) in states.Zip(states.Skip(1)))
        {
            withdrawals.RecordRevokedRights(before, after);
        }

        static bool PutAnything(ChangeSet set)
        {
            set.Put(new AliasRecord("account", "region", "alias/any", "key", default, default));
            return true;
        }
    }

    private async Task<RecordSet> RepeatAsync(RecordSet records)
    {
        await using var accepted = await OpenAsync("accepted");
        var withdrawals = WithdrawalsAt(accepted);
        var repeated = records.Apply(withdrawals.PlanRepeatedDeletions(records));
        Assert.Empty(withdrawals.PlanRepeatedDeletions(repeated)); // Otherwise the server would write forever.
        return repeated;
    }

    private Withdrawals WithdrawalsAt(RecordStore store) => new(store, _folder.File("lost/records"));

    private Task<RecordStore> OpenAsync(string name)
    {
        var records = _folder.File($"{name}/records");
        var anchorCopy = _folder.File($"{name}-anchor");
        return new RecordOpening(records, null, _keys, 0, _anchorKey, anchorCopy, TimeProvider.System).OpenAsync(Cancel);
    }
}

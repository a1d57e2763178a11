using System.Buffers;
using Microsoft.Data.Sqlite;
using Strongroom.Crypto;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Store;
using Strongroom.Store.Commits;
using Strongroom.Store.Sqlite;
using static Strongroom.Hsm.Tests.KmsKeys.KmsHsm;

namespace Strongroom.Hsm.Tests.KmsKeys;

/// <summary>Epochs of key tokens: a deleted KMS key can't be decrypted with any copy of the stored data, and every other key still works.</summary>
public sealed class TokenEpochsTests
{
    private static CancellationToken Cancel => TestHsm.Cancel;

    [Fact]
    public async Task Old_copies_of_the_records_do_not_reveal_a_deleted_key()
    {
        await using TestHsm hsm = await FoundAsync();
        TestInstance server = await EnrolAsync(hsm, "kms-1");
        (KmsCall kept, ReadOnlyMemory<byte> keptToken) = Make(hsm, server);
        (KmsCall deleted, ReadOnlyMemory<byte> deletedToken) = Make(hsm, server);
        ReadOnlyMemory<byte> ciphertext = Seal(hsm, server, kept, keptToken).Value;
        Assert.True((await hsm.Module.KeyTokens.SetDeletionAsync(server.Caller, deleted, 7, version: 1, Cancel)).IsOk);
        string yesterday = hsm.Database + ".yesterday";
        Copy(hsm.Database, yesterday);

        // The key is deleted, a new epoch begins within a day, and the server renews the tokens of its other keys.
        await PassAsync(hsm, TimeSpan.FromDays(8.5));
        Assert.Equal([1UL, 2], await EpochsAsync(hsm));
        Assert.Equal(Refusals.KmsKeyEnded, Renew(hsm, server, deleted, deletedToken).Cause);
        ReadOnlyMemory<byte> renewed = Renew(hsm, server, kept, keptToken).Value;
        Assert.NotEqual(keptToken, renewed);
        Assert.Equal(renewed, Renew(hsm, server, kept, renewed).Value);

        // The old epoch's key is kept until no server needs it any more and copies of the records are too old.
        await PassAsync(hsm, TimeSpan.FromDays(40));
        Assert.Contains(1UL, await EpochsAsync(hsm));
        Assert.Equal(["kms-1"], (await ListAsync(hsm))[0].WaitsFor);
        Assert.True((await hsm.Module.KeyTokens.ReportOldestEpochAsync(server.Caller, 2, Cancel)).IsOk);
        await PassAsync(hsm, TimeSpan.Zero);
        Assert.DoesNotContain(1UL, await EpochsAsync(hsm));

        Assert.Equal(Refusals.KeyTokenWrong, Seal(hsm, server, deleted, deletedToken).Cause);
        Assert.Equal(Refusals.KeyTokenWrong, Seal(hsm, server, kept, keptToken).Cause);
        Open(hsm, server, kept, renewed, ciphertext);
        await hsm.RestartAsync();
        server.Attach(hsm.Module);
        Open(hsm, server, kept, renewed, ciphertext);

        // Even yesterday's store does not help. It still contains the key, but the HSM no longer has the old epoch's key.
        using var view = new KeyTokenSecrets(await ReadAsync(yesterday, hsm), hsm.Keys, hsm.TokenKeys);
        Assert.True(view.TryLoad());
        Assert.Throws<Store.Sealing.UnknownEpochException>(() => view.Epochs.Tokens.OpenSecret(deleted.Key.ToString(), deletedToken));
        using SecretBuffer still = view.Epochs.Tokens.OpenSecret(kept.Key.ToString(), renewed);
    }

    [Fact]
    public async Task Wrong_clock_ends_no_epoch_and_no_key()
    {
        await using TestHsm hsm = await FoundAsync();
        TestInstance server = await EnrolAsync(hsm, "kms-1");
        (KmsCall kept, ReadOnlyMemory<byte> keptToken) = Make(hsm, server);
        (KmsCall ending, ReadOnlyMemory<byte> endingToken) = Make(hsm, server);
        await PassAsync(hsm, TimeSpan.FromDays(31));
        Assert.True((await hsm.Module.KeyTokens.ReportOldestEpochAsync(server.Caller, 2, Cancel)).IsOk);
        Assert.True((await hsm.Module.KeyTokens.SetDeletionAsync(server.Caller, ending, 7, version: 1, Cancel)).IsOk);
        foreach (int days in new[] { 100, -100, -10_000, 10_000 })
        {
            hsm.Clock.Jump(TimeSpan.FromDays(days));
            await PassAsync(hsm, TimeSpan.FromMinutes(10));
            Assert.Equal([1UL, 2], await EpochsAsync(hsm));
            Assert.Equal(Refusals.KmsKeyEnding, Seal(hsm, server, ending, endingToken).Cause);
        }

        Assert.True(Seal(hsm, server, kept, keptToken).IsOk);
        Assert.True((await hsm.Module.KeyTokens.SetDeletionAsync(server.Caller, ending, 0, version: 2, Cancel)).IsOk);
        Assert.True(Seal(hsm, server, ending, endingToken).IsOk);
    }

    [Fact]
    public async Task Epoch_with_tokens_in_use_is_kept()
    {
        await using TestHsm hsm = await FoundAsync();
        TestInstance server = await EnrolAsync(hsm, "kms-1");
        (KmsCall call, ReadOnlyMemory<byte> token) = Make(hsm, server);
        await PassAsync(hsm, TimeSpan.FromDays(31));
        Assert.True((await hsm.Module.KeyTokens.ReportOldestEpochAsync(server.Caller, 2, Cancel)).IsOk);

        // A copy of the records was restored, so the server needs the old epoch again and reports this.
        await PassAsync(hsm, TimeSpan.FromDays(20));
        Assert.True(Seal(hsm, server, call, token).IsOk);
        await PassAsync(hsm, TimeSpan.Zero);
        await PassAsync(hsm, TimeSpan.FromDays(20));
        Assert.Contains(1UL, await EpochsAsync(hsm));
        await PassAsync(hsm, TimeSpan.FromDays(11));
        Assert.DoesNotContain(1UL, await EpochsAsync(hsm));
    }

    [Fact]
    public async Task Another_HSM_gets_the_epoch_keys_encrypted_for_a_new_request_each_time()
    {
        await using TestHsm hsm = await FoundAsync();
        TestInstance server = await EnrolAsync(hsm, "kms-1");
        (KmsCall call, ReadOnlyMemory<byte> token) = Make(hsm, server);
        ModuleParts parts = hsm.Module.Parts;
        await hsm.Module.Membership.WriteFirstMemberAsync(Member("hsm-othertother"), Certificate);
        await parts.Committer.CommitAsync(
            _ => Proposal.Write(true, Change.Put("members/hsm-othertother", Strongroom.Hsm.Membership.MemberRecord.Write(Member("hsm-othertother")))),
            Cancel
        );

        using var keys = new KeyTokenKeys(hsm.Keys.Cluster, new MemoryKeyFile());
        using var other = new TokenKeyExchange(TestHsm.ClusterName, "hsm-othertother", parts.State, keys, parts.Committer);
        Assert.True(IsOnlyHolder(parts.State, TestHsm.HsmName));
        Assert.True(await other.RequestOrReportAsync(Cancel));
        Assert.False(keys.Has(1));
        await parts.TokenEpochs.RunDueStepsAsync(Cancel);
        Assert.True(await other.RequestOrReportAsync(Cancel));
        using SecretBuffer opened = keys.Tokens.OpenSecret(call.Key.ToString(), token);

        // The HSM confirms this, and the reply with the keys is removed from the store.
        Assert.False(other.HasConfirmed(1));
        Assert.True(await other.RequestOrReportAsync(Cancel));
        Assert.True(other.HasConfirmed(1));
        Assert.Equal((1UL, 0), (parts.State.Kms.Holders["hsm-othertother"].Newest, parts.State.Kms.Holders["hsm-othertother"].Answer.Length));
        Assert.False(IsOnlyHolder(parts.State, TestHsm.HsmName));

        // A new epoch is used only when both HSMs have its key.
        await PassAsync(hsm, TimeSpan.FromDays(31));
        Assert.Equal((1UL, "hsm-othertother"), (parts.State.Kms.SealingEpoch, Assert.Single((await ListAsync(hsm))[1].WaitsFor)));
        await other.RequestOrReportAsync(Cancel);
        await PassAsync(hsm, TimeSpan.Zero);
        await other.RequestOrReportAsync(Cancel);
        await other.RequestOrReportAsync(Cancel);
        await PassAsync(hsm, TimeSpan.Zero);
        Assert.Equal(2UL, parts.State.Kms.SealingEpoch);
    }

    private static Outcome<ReadOnlyMemory<byte>> Seal(TestHsm hsm, TestInstance server, KmsCall call, ReadOnlyMemory<byte> token) =>
        hsm.Module.KeyTokens.Seal(server.Caller, call, token, default, TestHsm.Bytes("data"), 0, null);

    private static void Open(TestHsm hsm, TestInstance server, KmsCall call, ReadOnlyMemory<byte> token, ReadOnlyMemory<byte> ciphertext)
    {
        var data = new ArrayBufferWriter<byte>();
        Assert.Equal(Outcome.Ok, hsm.Module.KeyTokens.Open(server.Caller, call, token, default, ciphertext, data));
        Assert.Equal(TestHsm.Bytes("data"), data.WrittenSpan.ToArray());
    }

    private static Outcome<ReadOnlyMemory<byte>> Renew(TestHsm hsm, TestInstance server, KmsCall call, ReadOnlyMemory<byte> token) =>
        Assert.Single(hsm.Module.KeyTokens.Renew(server.Caller, [(call.Key, token)]).Value);

    private static async Task<IReadOnlyList<TokenEpochInfo>> ListAsync(TestHsm hsm) => hsm.Module.KmsServers.ListEpochs((await hsm.AdminAsync()).Caller).Value;

    private static async Task<ulong[]> EpochsAsync(TestHsm hsm) => [.. (await ListAsync(hsm)).Select(epoch => epoch.Number)];

    // Whether the KMS's keys would be lost without this HSM, although the cluster has other HSMs.
    private static bool IsOnlyHolder(ClusterView state, string hsm) =>
        !state.Kms.Epochs.IsEmpty
        && !state.Membership.IsAlone
        && !state.Membership.Members.Keys.Any(other => other != hsm && state.Kms.HasKey(other, state.Kms.SealingEpoch));

    private static void Copy(string from, string to)
    {
        using var source = new SqliteConnection($"Data Source={from};Mode=ReadOnly;Pooling=False");
        using var target = new SqliteConnection($"Data Source={to};Pooling=False");
        source.Open();
        target.Open();
        source.BackupDatabase(target);
    }

    // Returns what an older copy of the cluster's store contains about its KMS.
    private static async Task<KmsView> ReadAsync(string database, TestHsm hsm)
    {
        await using SqliteStore store = await SqliteStore.OpenAsync(database, new(), Cancel);
        var view = new KmsView();
        foreach (RecordChange record in await SealedStore.PeekAsync(store, hsm.Keys, KmsRecords.Prefix, Cancel))
        {
            view.TryPut(KmsRecords.Read(record.Path, record.Content!.Value));
        }

        return view;
    }
}

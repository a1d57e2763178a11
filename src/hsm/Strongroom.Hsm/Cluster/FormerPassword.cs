using System.Formats.Cbor;
using Strongroom.Hsm.Users;
using Strongroom.Store;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Cluster;

/// <summary>
/// A crypto-user's replaced password, which stays valid for some time. The record <c>module/passwords/NAME</c> has
/// <c>[1, hash, generation, successor, until (Unix s)]</c>.
/// </summary>
/// <param name="Generation">The generation of the logins that use this password.</param>
/// <param name="Successor">The generation that has replaced it. Any later change of the user's credentials ends this password at once.</param>
internal sealed record FormerPassword(ReadOnlyMemory<byte> Hash, ulong Generation, ulong Successor, DateTimeOffset Until)
{
    public static readonly TimeSpan MaxOverlap = TimeSpan.FromDays(30);

    public static readonly Cause StillValid = new(
        Rv.ActionProhibited,
        "the user's former password is still valid, and another replacement would end it. Wait until the overlap is over",
        Code: CauseCode.FormerPasswordValid
    );

    public const string Prefix = ModuleRecord.Prefix + "passwords/";
    private const int Format = 1;
    private const int Fields = 5;

    /// <returns>Null if the user has no former password that is still valid.</returns>
    public static FormerPassword? FindValid(UserRecord user, ClusterView state, DateTimeOffset now)
    {
        if (user.Role != Role.CryptoUser || !state.ModuleRecords.TryGetValue(Prefix + user.Name, out ModuleRecord? record))
        {
            return null;
        }

        var reader = new CborReader(record.Content, CborConformanceMode.Canonical);
        if (reader.ReadStartArray() != Fields || reader.ReadInt32() != Format)
        {
            return null;
        }

        var former = new FormerPassword(
            Hash: reader.ReadByteString(),
            Generation: reader.ReadUInt64(),
            Successor: reader.ReadUInt64(),
            Until: DateTimeOffset.FromUnixTimeSeconds(reader.ReadInt64())
        );
        bool isEndPlausible = former.Until - now <= MaxOverlap + TimeSpan.FromHours(1);
        bool isDirectPredecessor = former.Successor == user.Generation; // false after any later change of credentials
        return isDirectPredecessor && now < former.Until && isEndPlausible ? former : null;
    }

    public Change Put(string user)
    {
        byte[] content = RecordCbor.Write(Fields, Format, writer =>
        {
            writer.WriteByteString(Hash.Span);
            writer.WriteUInt64(Generation);
            writer.WriteUInt64(Successor);
            writer.WriteInt64(Until.ToUnixTimeSeconds());
        });
        return Change.Put(Prefix + user, content);
    }
}

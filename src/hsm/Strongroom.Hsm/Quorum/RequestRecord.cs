using System.Collections.Immutable;
using System.Formats.Cbor;
using System.Text;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Quorum;

/// <summary>
/// A request for approvals, in the record <c>module/requests/ID</c>:
/// <c>[1, number, expires (Unix s), service, question, answer, [operation, use …], [admin's id, key …]]</c>.
/// </summary>
/// <param name="Uses">For each operation: the random number of the permission that has used it; 0 while it is unused.</param>
/// <param name="Signers">The admins who have approved it, each with the key that has signed or with a <see cref="PasswordMark"/>.</param>
internal sealed record RequestRecord(
    string Id,
    ulong Number,
    long Expires,
    QuorumService Service,
    string Question,
    string Answer,
    ImmutableArray<string> Operations,
    ImmutableArray<ulong> Uses,
    ImmutableArray<(UserId User, byte[] Key)> Signers
)
{
    public const string Prefix = ModuleRecord.Prefix + "requests/";

    private const int Format = 1;

    public string Path => Prefix + Id;

    public string Text => string.Join('\n', Operations);

    public bool HasUnusedOperation => Uses.Contains(0ul);

    public bool HasUsedOperation => Uses.Any(use => use != 0);

    /// <summary>Returns the value that a password approval stores instead of a public key.</summary>
    public static byte[] PasswordMark(UserRecord admin) => Encoding.ASCII.GetBytes($"password {admin.Generation}");

    /// <summary>Whether the key stored with an approval is still the admin's public key or <see cref="PasswordMark"/>.</summary>
    public static bool IsCredentialOf(UserRecord admin, ReadOnlySpan<byte> key) =>
        (admin.Approves && key.SequenceEqual(admin.TokenKey.Span)) || (!admin.Locked && key.SequenceEqual(PasswordMark(admin)));

    public Change Put() => Change.Put(Path, Write());

    /// <summary>Returns the change that marks the request as expired.</summary>
    public Change End() => (this with { Expires = 0 }).Put();

    private byte[] Write() => Store.RecordCbor.Write(length: 8, Format, writer =>
        {
            writer.WriteUInt64(Number);
            writer.WriteInt64(Expires);
            writer.WriteInt32((int)Service);
            writer.WriteTextString(Question);
            writer.WriteTextString(Answer);
            writer.WriteStartArray(2 * Operations.Length);
            foreach ((string operation, ulong use) in Operations.Zip(Uses))
            {
                writer.WriteTextString(operation);
                writer.WriteUInt64(use);
            }

            writer.WriteEndArray();
            writer.WriteStartArray(2 * Signers.Length);
            foreach ((UserId user, byte[] key) in Signers)
            {
                writer.WriteUInt64(user.Value);
                writer.WriteByteString(key);
            }

            writer.WriteEndArray();
        });

    /// <returns>Null if the record has another format. It then permits nothing.</returns>
    public static RequestRecord? Read(ModuleRecord record)
    {
        try
        {
            var reader = new CborReader(record.Content, CborConformanceMode.Canonical);
            if (reader.ReadStartArray() != 8 || reader.ReadInt32() != Format)
            {
                return null;
            }

            var request = new RequestRecord(
                record.Path[Prefix.Length..],
                reader.ReadUInt64(),
                reader.ReadInt64(),
                (QuorumService)reader.ReadInt32(),
                reader.ReadTextString(),
                reader.ReadTextString(),
                [],
                [],
                []
            );
            reader.ReadStartArray();
            while (reader.PeekState() != CborReaderState.EndArray)
            {
                request = request with { Operations = request.Operations.Add(reader.ReadTextString()), Uses = request.Uses.Add(reader.ReadUInt64()) };
            }

            reader.ReadEndArray();
            reader.ReadStartArray();
            while (reader.PeekState() != CborReaderState.EndArray)
            {
                request = request with { Signers = request.Signers.Add((new UserId(reader.ReadUInt64()), reader.ReadByteString())) };
            }

            return request.Service is QuorumService.User or QuorumService.Quorum or QuorumService.Cluster ? request : null;
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException)
        {
            return null;
        }
    }
}

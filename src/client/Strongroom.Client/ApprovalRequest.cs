using System.ComponentModel;
using System.Formats.Cbor;

namespace Strongroom.Client;

/// <summary>What a quorum token is for, as its HSM wrote it. Approvers sign the SHA-256 of these bytes, so their signatures cover all of it.</summary>
/// <param name="Cluster">cluster id</param>
/// <param name="Hsm">id of the HSM that waits for the approvals</param>
/// <param name="Service">what kind of operation it is</param>
/// <param name="Role">of the user who asks</param>
/// <param name="User">who asks</param>
/// <param name="Key">handle, for the services of keys; else 0</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ApprovalRequest(string Cluster, string Hsm, QuorumService Service, Role Role, string User, ulong Key)
{
    private const int Format = 1;
    private const int FormatWithOperation = 2;

    /// <summary>The only operation that the token is good for; null: any one of its service.</summary>
    public ApprovedOperation? Operation { get; private init; }

    /// <summary>Name of the user, KMS server or cluster that the operation changes; empty without an operation.</summary>
    public string Target { get; private init; } = "";

    /// <summary>Role of the user that the operation changes; null if it changes something else.</summary>
    public Role? TargetRole { get; private init; }

    /// <summary>Parses the approval data of a quorum token.</summary>
    /// <exception cref="InvalidDataException">The data is not from Strongroom, or is from a later release.</exception>
    public static ApprovalRequest Read(ReadOnlyMemory<byte> approvalData)
    {
        try
        {
            var reader = new CborReader(approvalData, CborConformanceMode.Canonical);
            var fieldCount = reader.ReadStartArray();
            var format = reader.ReadInt32();
            var isKnownFormat = (format == Format && fieldCount == 8) || (format == FormatWithOperation && fieldCount == 11);
            if (!isKnownFormat)
            {
                throw new InvalidDataException($"The approval data has format {format}, which this release does not know.");
            }

            var request = new ApprovalRequest(
                reader.ReadTextString(),
                reader.ReadTextString(),
                (QuorumService)reader.ReadInt32(),
                (Role)reader.ReadInt32(),
                reader.ReadTextString(),
                reader.ReadUInt64()
            );
            _ = reader.ReadByteString(); // Skips the bytes that make each token unique.
            if (format == FormatWithOperation)
            {
                request = request with { Operation = (ApprovedOperation)reader.ReadInt32(), Target = reader.ReadTextString() };
                var role = reader.ReadInt32();
                request = request with { TargetRole = role == 0 ? null : (Role)role };
            }

            reader.ReadEndArray();
            return reader.BytesRemaining == 0 ? request : throw new InvalidDataException("Something follows the approval data.");
        }
        catch (Exception error) when (error is CborContentException or InvalidOperationException or OverflowException)
        {
            throw new InvalidDataException("The approval data is not from an HSM of Strongroom.", error);
        }
    }
}

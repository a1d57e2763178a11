using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace Strongroom.Hsm.SharedRecords;

/// <summary>A machine's shared record. All machines of an etcd trust the certificates that are listed for it, except those that are leaving.</summary>
/// <param name="Store">Identifies the etcd.</param>
internal sealed record ListedMachine(
    string Name,
    string Zone,
    string Address,
    string Certificate,
    string Store,
    string Stage,
    bool IsBeingRemoved,
    bool IsStolen,
    bool IsSecond,
    string? KmsServer,
    string[] Hsms
)
{
    public const string Prefix = "machines/";
    public const string Joining = "Joining";
    public const string Member = "Member";
    public const string Leaving = "Leaving";

    /// <summary>The store of a machine whose removal has finished.</summary>
    public const string Removed = "removed";

    /// <summary>Returns the SHA-256 of the machine's certificate in DER.</summary>
    /// <exception cref="FormatException">The text has more than the one certificate that admins see.</exception>
    public byte[] ComputePin()
    {
        byte[] encoded = Convert.FromBase64String(Certificate[PemEncoding.Find(Certificate).Base64Data]);
        if (PemEncoding.WriteString("CERTIFICATE", encoded) != Certificate.Trim())
        {
            throw new FormatException("a machine must have exactly one certificate");
        }

        return SHA256.HashData(encoded);
    }

    /// <returns>Null for a missing or deleted record.</returns>
    public static ListedMachine? Read(SharedRecord? record)
    {
        if (record is not { Content.IsEmpty: false })
        {
            return null;
        }

        JsonNode json = SharedJson.Read(record) ?? throw new FormatException("it is empty");
        if (Prefix + Text("name") != record.Name || Text("stage") is not (Joining or Member or Leaving))
        {
            throw new FormatException("its name or stage is wrong");
        }

        return new(
            Text("name"),
            Text("zone"),
            Text("address"),
            Text("certificate"),
            Text("store"),
            Text("stage"),
            (bool?)json["is_being_removed"] ?? false,
            (bool?)json["is_stolen"] ?? false,
            (bool?)json["is_second"] ?? false,
            (string?)json["kms_server"],
            [.. (json["hsms"]?.AsArray() ?? []).Select(hsm => (string?)hsm ?? "")]
        );

        string Text(string member) => (string?)json[member] ?? throw new FormatException($"it lacks {member}");
    }

    public bool HasSameIdentity(ListedMachine other) => (Zone, Address, Certificate, Store) == (other.Zone, other.Address, other.Certificate, other.Store);
}

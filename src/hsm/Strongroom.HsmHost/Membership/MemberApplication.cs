using System.Formats.Cbor;
using Strongroom.Hsm.Membership;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// The data that an HSM sends to a member of the cluster that it wants to join: <c>[1, cluster, HSM, wrapping key, address, port, zone,
/// owner's certificate, manufacturer's certificate, record form]</c>, signed with its hardware identity. The certificates are empty if the
/// ceremony issues them later on the member's machine.
/// </summary>
internal sealed record MemberApplication(
    string Cluster,
    string Hsm,
    byte[] WrappingKey,
    string Address,
    int Port,
    string Zone,
    string OwnerCertificate,
    string ManufacturerCertificate,
    int RecordForm
)
{
    private const int Format = 1;
    private const int Fields = 10;

    /// <summary>Writes and signs the application of this HSM.</summary>
    public static byte[] Write(StateDirectory state, RootKey root, HardwareIdentity identity, string cluster, string zone)
    {
        using var wrapping = MemberKey.Open(state, root);
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(Fields);
        writer.WriteInt32(Format);
        writer.WriteTextString(cluster);
        writer.WriteTextString(state.Hsm.Hsm);
        writer.WriteByteString(wrapping.ReadPoint());
        writer.WriteTextString(state.Hsm.Address);
        writer.WriteInt32(state.Hsm.DataEndPoint.Port);
        writer.WriteTextString(zone);
        writer.WriteTextString(identity.OwnerCertificate);
        writer.WriteTextString(identity.ManufacturerCertificate);
        writer.WriteInt32(Member.NewestForm);
        writer.WriteEndArray();
        return SignedStatement.Write(identity, "application", writer.Encode());
    }

    /// <summary>Reads an application, and checks which HSM made it.</summary>
    /// <param name="bytes">The result of <see cref="Write"/>.</param>
    /// <param name="issued">The hardware certificates in PEM, if they were issued later. Null: use those in the application.</param>
    /// <param name="own">The identity of the HSM that reads the application.</param>
    /// <param name="roots">The two roots of the hardware ceremony in PEM.</param>
    /// <param name="now">The current time, to check whether the certificates are valid.</param>
    /// <returns>The application, and the public key of the applying HSM's identity.</returns>
    /// <exception cref="IdentityException">The application proves nothing. The message says why.</exception>
    public static (MemberApplication Application, byte[] IdentityKey) Read(
        ReadOnlyMemory<byte> bytes,
        (string Owner, string Manufacturer)? issued,
        HardwareIdentity own,
        (string Owner, string Manufacturer) roots,
        DateTimeOffset now
    )
    {
        var (content, signature) = SignedStatement.Read(bytes);
        try
        {
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            if (reader.ReadStartArray() != Fields || reader.ReadInt32() != Format)
            {
                throw new IdentityException("the application has the format of another version");
            }

            var application = new MemberApplication(
                reader.ReadTextString(),
                reader.ReadTextString(),
                reader.ReadByteString(),
                reader.ReadTextString(),
                reader.ReadInt32(),
                reader.ReadTextString(),
                reader.ReadTextString(),
                reader.ReadTextString(),
                reader.ReadInt32()
            );
            var (owner, manufacturer) = issued ?? (application.OwnerCertificate, application.ManufacturerCertificate);
            var key = HardwareProof.Check(own, application.Hsm, owner, manufacturer, roots.Owner, roots.Manufacturer, now);
            SignedStatement.Require(key, "application", content, signature);
            if (!EvpKey.TryOpenEcPublic(EcCurve.P384, application.WrappingKey, out var wrapping))
            {
                throw new IdentityException("the application's wrapping key is not a point on P-384");
            }
            wrapping.Dispose();
            return (application, key);
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException)
        {
            throw new IdentityException($"the application can't be read: {broken.Message}");
        }
    }

    /// <summary>Returns the member record for the applying HSM.</summary>
    public Member ToMember(byte[] identityKey, string admittedBy, DateTimeOffset now) =>
        new(Hsm, identityKey, WrappingKey, Address, Port, Zone, now) { AdmittedBy = admittedBy, RecordForm = RecordForm };
}

using Strongroom.Hsm.Membership;
using Strongroom.Store;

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

    public static byte[] Write(StateDirectory state, RootKey root, HardwareIdentity identity, string cluster)
    {
        using var wrapping = MemberKey.Open(state, root);
        var content = RecordCbor.Write(Fields, Format, writer =>
        {
            writer.WriteTextString(cluster);
            writer.WriteTextString(state.Hsm.Hsm);
            writer.WriteByteString(wrapping.ReadPoint());
            writer.WriteTextString(state.Hsm.Address);
            writer.WriteInt32(state.Hsm.DataEndPoint.Port);
            writer.WriteTextString(state.Hsm.Zone);
            writer.WriteTextString(identity.OwnerCertificate);
            writer.WriteTextString(identity.ManufacturerCertificate);
            writer.WriteInt32(Member.NewestForm);
        });
        return SignedStatement.Write(identity, "application", content);
    }

    /// <summary>Reads an application, and checks which HSM made it.</summary>
    /// <param name="issued">The hardware certificates in PEM, if they were issued later. Null: use those in the application.</param>
    /// <param name="roots">The two roots of the hardware ceremony in PEM.</param>
    /// <returns>The application, and the public key of the applying HSM's identity.</returns>
    /// <exception cref="IdentityException">The application proves nothing. The message says why.</exception>
    public static (MemberApplication Application, byte[] IdentityKey) Read(
        ReadOnlyMemory<byte> bytes,
        (string Owner, string Manufacturer)? issued,
        HardwareIdentity own,
        (string Owner, string Manufacturer) roots,
        DateTimeOffset now
    ) => SignedStatement.Read(bytes, "application", Fields, Format, (reader, content, signature) =>
        {
            var application = new MemberApplication(
                Cluster: reader.ReadTextString(),
                Hsm: reader.ReadTextString(),
                WrappingKey: reader.ReadByteString(),
                Address: reader.ReadTextString(),
                Port: reader.ReadInt32(),
                Zone: reader.ReadTextString(),
                OwnerCertificate: reader.ReadTextString(),
                ManufacturerCertificate: reader.ReadTextString(),
                RecordForm: reader.ReadInt32()
            );
            var certificates = issued ?? (application.OwnerCertificate, application.ManufacturerCertificate);
            var key = HardwareProof.Check(own, application.Hsm, certificates, roots, now);
            SignedStatement.RequireSignature(key, "application", content, signature);
            if (!EvpKey.TryOpenEcPublic(EcCurve.P384, application.WrappingKey, out var wrapping))
            {
                throw new IdentityException("the application's wrapping key is not a point on P-384");
            }
            wrapping.Dispose();
            return (application, key);
        });

    public Member ToMember(byte[] identityKey, string admittedBy, DateTimeOffset now) =>
        new(Hsm, identityKey, WrappingKey, Address, Port, Zone, now) { AdmittedBy = admittedBy, RecordForm = RecordForm };
}

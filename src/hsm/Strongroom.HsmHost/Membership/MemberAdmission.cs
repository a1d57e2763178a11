using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Requests;
using Strongroom.Store;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// The data that a member sends to an HSM that it has admitted. It contains the keys of all epochs, encrypted for this HSM, and the newest
/// head, so that the HSM detects an older store. The format is <c>[1, cluster, HSM, envelope, epoch, sequence, head's hash, owner's
/// certificate, manufacturer's certificate, owner's root, manufacturer's root]</c>, signed with the member's hardware identity.
/// <see cref="MembershipRequests"/> decides which HSMs are admitted.
/// </summary>
internal sealed record MemberAdmission(
    string Cluster,
    string Hsm,
    byte[] Envelope,
    HeadPosition Position,
    HeadHash Head,
    string OwnerCertificate,
    string ManufacturerCertificate,
    string OwnerRoot,
    string ManufacturerRoot
)
{
    private const int Format = 1;
    private const int Fields = 11;

    public static string Purpose(string cluster, string hsm) => $"keys of {cluster} for {hsm}";

    public static byte[] Write(
        HardwareIdentity identity,
        ClusterIdentity cluster,
        Member member,
        (HeadPosition Position, HeadHash Hash) head,
        (string Owner, string Manufacturer) roots
    )
    {
        using var keys = cluster.CopyKeys();
        var content = RecordCbor.Write(Fields, Format, writer =>
        {
            writer.WriteTextString(cluster.Cluster.Value);
            writer.WriteTextString(member.Hsm);
            writer.WriteByteString(KeyEnvelope.Seal(member.WrappingKey.Span, Purpose(cluster.Cluster.Value, member.Hsm), keys.Span));
            new HeadId(head.Position, head.Hash).Write(writer);
            writer.WriteTextString(identity.OwnerCertificate);
            writer.WriteTextString(identity.ManufacturerCertificate);
            writer.WriteTextString(roots.Owner);
            writer.WriteTextString(roots.Manufacturer);
        });
        return SignedStatement.Write(identity, "admission", content);
    }

    /// <summary>Reads an admission, and checks that its signer has the same root CAs as this HSM.</summary>
    /// <exception cref="IdentityException">The admission is damaged, or its signer is not trusted.</exception>
    public static MemberAdmission Read(ReadOnlyMemory<byte> bytes, HardwareIdentity own, DateTimeOffset now) =>
        SignedStatement.Read(bytes, "admission", Fields, Format, (reader, content, signature) =>
        {
            var admission = new MemberAdmission(
                Cluster: reader.ReadTextString(),
                Hsm: reader.ReadTextString(),
                Envelope: reader.ReadByteString(),
                Position: new HeadPosition(Epoch: reader.ReadUInt64(), Sequence: reader.ReadUInt64()),
                Head: ReadHash(reader.ReadByteString()),
                OwnerCertificate: reader.ReadTextString(),
                ManufacturerCertificate: reader.ReadTextString(),
                OwnerRoot: reader.ReadTextString(),
                ManufacturerRoot: reader.ReadTextString()
            );
            var certificates = (admission.OwnerCertificate, admission.ManufacturerCertificate);
            var memberKey = HardwareProof.Check(own, hsm: null, certificates, (admission.OwnerRoot, admission.ManufacturerRoot), now);
            SignedStatement.RequireSignature(memberKey, "admission", content, signature);
            return admission;
        });

    private static HeadHash ReadHash(byte[] bytes) =>
        bytes.Length == HeadHash.Length ? HeadHash.Read(bytes) : throw new IdentityException("the admission's head has the wrong length");
}

using System.Text;

namespace Strongroom.Client;

public sealed partial class HsmClient
{
    /// <summary>The Ed25519 public key of this instance. The HSMs' audit logs record it together with the user who is logged in.</summary>
    public ReadOnlyMemory<byte> InstancePublicKey => _pool.Connector.InstanceKey.PublicKey;

    /// <summary>
    /// Signs a document with the key of this instance. With the audit log, a reader can then prove which login has written the document.
    /// The signature covers the text <c>strongroom instance statement v1</c>, a line feed and the document. Because of this prefix, it can't
    /// answer a challenge of an HSM.
    /// </summary>
    public byte[] SignStatement(ReadOnlySpan<byte> document) => _pool.Connector.InstanceKey.Sign([.. "strongroom instance statement v1\n"u8, .. document]);

    /// <summary>Signs a query of the logs, so that an HSM can verify which login has sent it.</summary>
    /// <exception cref="InvalidOperationException">The instance is not logged in.</exception>
    public PermitReadingRequest SignReading(string question)
    {
        var ticket = _pool.Connector.Login.Ticket ?? throw new InvalidOperationException("The instance is not logged in.");
        var signature = _pool.Connector.InstanceKey.Sign(Encoding.UTF8.GetBytes($"strongroom reading v1\n{question}"));
        return new(InstancePublicKey, ticket.Bytes, question, signature, Answer: default);
    }
}

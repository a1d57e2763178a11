namespace Strongroom.Kms;

/// <summary>The endpoint of a KMS server that shares its records with other servers. All of them have the same CA, so clients trust each of them.</summary>
public interface ISharedEndpoint
{
    /// <summary>The endpoint's CA as PEM: certificate and private key. Null if it has none.</summary>
    string? Authority { get; }

    /// <summary>Takes over the CA of the other servers. This can be repeated.</summary>
    /// <param name="authority">The CA, in the same form as <see cref="Authority"/>.</param>
    /// <param name="isNew">Whether this server has just joined the others.</param>
    void TakeAuthority(string authority, bool isNew);

    /// <summary>Reports the CA that is in the shared records. This is called often.</summary>
    void NoteShared(string authority);

    /// <summary>Tells the endpoint that accounts, users or access keys have changed.</summary>
    void FollowIdentities();
}

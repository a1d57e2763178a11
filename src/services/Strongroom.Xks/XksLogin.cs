using System.Text;
using Strongroom.Client;

namespace Strongroom.Xks;

/// <summary>The login of the proxy's crypto user, for the proxy and for commands.</summary>
public static class XksLogin
{
    /// <summary>Returns a login that never sends a password which the HSMs have refused before.</summary>
    public static StandingLogin Create(XksFile file, XksRecord record, HsmClientOptions options)
    {
        var refused = new RefusedPassword(file, record);
        return new(new HsmClient(options), record.User, Encoding.UTF8.GetBytes(record.Password))
        {
            EncryptionKeySize = XksKeys.KeySize,
            RefusedBefore = refused.Cause,
            NoteWrongPassword = refused.Record,
        };
    }
}

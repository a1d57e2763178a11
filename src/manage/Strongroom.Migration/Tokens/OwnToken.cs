using System.Text;
using Strongroom.Deployment.Disk;

namespace Strongroom.Migration.Tokens;

/// <summary>Strongroom's side of a migration: the cluster and crypto user that the variables of DIR/env name.</summary>
/// <param name="variable">Returns the value of an environment variable.</param>
public sealed class OwnToken(Func<string, string?> variable)
{
    public string Module => Variable("STRONGROOM_PKCS11_MODULE") ?? InstalledPrograms.Pkcs11Module;

    /// <summary>Logs in, and runs <paramref name="work"/> while no other migration of this machine uses the same user.</summary>
    internal async Task UseAsync(Func<Pkcs11Token, Task> work)
    {
        var pin = Variable("STRONGROOM_PIN")
            ?? Variable("CLOUDHSM_PIN")
            ?? throw new RefusalException(
                "STRONGROOM_PIN is not set.",
                "Source DIR/env, and set STRONGROOM_PIN to user:password of the crypto user who owns the keys."
            );
        using var heldLock = MigrationLock.Take($"{Variable("STRONGROOM_PKCS11_CONFIG")} {pin.Split(':')[0]}");
        try
        {
            using var token = Pkcs11Token.Open(Module, Variable("STRONGROOM_TOKEN_LABEL"));
            token.LogIn(Encoding.UTF8.GetBytes(pin));
            await work(token);
        }
        catch (Pkcs11Exception refused)
        {
            throw new RefusalException($"{refused.Message}.", "Correct the cause, and repeat the command.", refused);
        }
    }

    private string? Variable(string name) => variable(name) is { Length: > 0 } value ? value : null;
}

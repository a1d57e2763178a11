using System.Text;
using Strongroom.AdminCli.Migration.Pkcs11;
using Strongroom.Deployment;

namespace Strongroom.AdminCli.Migration.Tokens;

/// <summary>Strongroom's side of a migration: the cluster and crypto user that the variables of DIR/env name.</summary>
internal static class OwnToken
{
    public static string Module => Variable("STRONGROOM_PKCS11_MODULE") ?? InstalledPrograms.Pkcs11Module;

    /// <summary>Logs in, and runs <paramref name="work"/> while no other migration of this machine uses the same user.</summary>
    public static async Task UseAsync(Func<Pkcs11Token, Task> work)
    {
        var pin = Variable("STRONGROOM_PIN")
            ?? Variable("CLOUDHSM_PIN")
            ?? throw new RefusalException(
                "STRONGROOM_PIN is not set.",
                "Source DIR/env, and set STRONGROOM_PIN to user:password of the crypto user who owns the keys."
            );
        using var alone = MigrateCommand.Lock($"{Variable("STRONGROOM_PKCS11_CONFIG")} {pin.Split(':')[0]}");
        using var token = Pkcs11Token.Open(Module, Variable("STRONGROOM_TOKEN_LABEL"));
        token.LogIn(Encoding.UTF8.GetBytes(pin));
        await work(token);
    }

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}

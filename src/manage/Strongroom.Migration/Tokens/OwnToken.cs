using System.Text;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Migration.Tokens;

/// <summary>Strongroom's side of a migration: the cluster and crypto user that the variables of DIR/env name.</summary>
/// <param name="variable">Returns the value of an environment variable.</param>
public sealed class OwnToken(Func<string, string?> variable)
{
    public string Module => Variable("STRONGROOM_PKCS11_MODULE") ?? InstalledPrograms.Pkcs11Module;

    /// <summary>Logs in, and runs <paramref name="work"/> while no other migration of this machine uses the same user.</summary>
    internal async Task UseAsync(MigrationReport report, Func<Pkcs11Token, Task> work)
    {
        var pin = Variable("STRONGROOM_PIN")
            ?? Variable("CLOUDHSM_PIN")
            ?? throw new RefusalException(
                "STRONGROOM_PIN is not set.",
                "Source DIR/env, and set STRONGROOM_PIN to user:password of the crypto user who owns the keys."
            );
        RequireOneUser(pin, report);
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

    // A PIN without a colon is only a password, and must not be shown.
    private static string? UserOf(string? pin) => pin?.Split(':', 2) is [var user, _] ? Printable.Text(user) : null;

    private void RequireOneUser(string pin, MigrationReport report)
    {
        if (UserOf(pin) is not { } user)
        {
            return;
        }

        // DIR/env sets both PINs, but users who follow the steps for cloudhsm-cli change only CLOUDHSM_PIN.
        var cliUser = UserOf(Variable("CLOUDHSM_PIN"));
        if (cliUser is not null && !cliUser.Equals(user, StringComparison.OrdinalIgnoreCase))
        {
            throw new RefusalException(
                $"STRONGROOM_PIN names the crypto user {user}, but CLOUDHSM_PIN names {cliUser}.",
                "Set both to the user who owns the keys in Strongroom, or unset the wrong one."
            );
        }

        report.Note($"The migration uses Strongroom's crypto user {user}.");
    }

    private string? Variable(string name) => variable(name) is { Length: > 0 } value ? value : null;
}

using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Terminal;

/// <summary>The options with which one or more admins approve an action with their passwords. Commands use CommandApprovals.</summary>
internal static class AdminCredentialsInput
{
    private static readonly Option<string[]> As = new("--as")
    {
        Description = "who does or approves it; repeat the option if the cluster's quorum needs several admins",
        HelpName = "USER",
        DefaultValueFactory = _ => ["admin"],
    };
    private static readonly Option<string[]> AsPasswordFile = new("--as-password-file")
    {
        Description = "file whose first line is that user's password; one for each --as",
        HelpName = "FILE",
    };
    private static readonly Option<string[]> AsSignatureFile = new("--as-signature-file")
    {
        Description = "an admin's second-factor signature; without it, the error message shows the text to sign",
        HelpName = "USER=FILE",
    };

    public static Option[] Options => [As, AsPasswordFile, AsSignatureFile];

    public static string[] NamesOf(ParseResult parsed) => parsed.GetValue(As)!;

    /// <summary>Returns each --as NAME. Password files are left out: a path may be a password by mistake.</summary>
    public static string[] ArgumentsToRepeat(ParseResult parsed) => AreGiven(parsed) ? [.. NamesOf(parsed).SelectMany(name => new[] { As.Name, name })] : [];

    public static bool HasPasswordFiles(ParseResult parsed) => parsed.GetValue(AsPasswordFile) is [_, ..];

    public static bool HasSignatures(ParseResult parsed) => parsed.GetValue(AsSignatureFile) is [_, ..];

    /// <summary>Whether the command line names an admin or a password file.</summary>
    public static bool AreGiven(ParseResult parsed) => parsed.IsGiven(As) || HasPasswordFiles(parsed);

    /// <summary>Reads the names, passwords and signatures of admins.</summary>
    /// <param name="credentials">Receives the result. The caller wipes it, also after an exception.</param>
    /// <param name="read">Returns a user's password. Its arguments are the name, and the password file or null.</param>
    public static void Read(ParseResult parsed, List<WireAdminWord> credentials, Func<string, string?, byte[]> read)
    {
        var admins = parsed.GetValue(As)!;
        var files = parsed.GetValue(AsPasswordFile) ?? [];
        if (files.Length > 0 && files.Length != admins.Length)
        {
            var counts = $"{Plural.Of(admins.Length, "admin")} and {Plural.Of(files.Length, "password file")}";
            throw new RefusalException($"The command names {counts}.", "Give one --as-password-file for each --as, or none to be asked.");
        }

        var signatures = new Dictionary<string, byte[]>();
        foreach (var userAndFile in parsed.GetValue(AsSignatureFile) ?? [])
        {
            if (userAndFile.Split('=', 2) is not [var user, var file] || !File.Exists(file))
            {
                throw new RefusalException($"{userAndFile} is not USER=FILE, or there is no such file.");
            }

            if (!admins.Contains(user) || !signatures.TryAdd(user, SavedText.ReadBytes(file)))
            {
                throw new RefusalException(
                    $"{user} is not one of the approving admins, or has another signature beside {file}.",
                    "Give one --as-signature-file for each --as with a second factor."
                );
            }
        }

        for (var i = 0; i < admins.Length; i++)
        {
            credentials.Add(new WireAdminWord(admins[i], read(admins[i], files.ElementAtOrDefault(i)), signatures.GetValueOrDefault(admins[i])));
            if (files is [] && IsLineOfKeyShare(credentials[^1].Password.Span))
            {
                throw new RefusalException(
                    "The input has a key share where a password is expected. It was not sent as a password.",
                    "Repeat the command with the shares moved to the end of the input, after all passwords. "
                        + "Keep the other lines, such as the passphrase of the identity CAs, in their order."
                );
            }
        }
    }

    /// <summary>Returns what to do if an HSM needs more admins or a second factor. Null after other refusals, and for commands without these options.</summary>
    public static string? NextStepAfter(HsmRefusedException refused, ParseResult parsed)
    {
        if (!parsed.CommandResult.Command.Options.Contains(As))
        {
            return null;
        }

        if (refused.Reason == RefusalReason.SecondFactorMissing)
        {
            var (admin, text) = HsmCauses.MissingSignatureOf(refused.Cause);
            var sign = OwnCommand.Of("approve", $"{admin}.signature", "--as", admin, "--key", $"{admin}.key", "--text", text);
            return $"To sign it, run:\n{sign}\nThen repeat the command with {AsSignatureFile.Name} {admin}={admin}.signature";
        }

        return refused.Reason switch
        {
            _ when PendingRequests.IsWaiting(refused) => PendingRequests.HowToAddAdmins,
            RefusalReason.TooFewAdmins => "Repeat the command with --as once for each admin, for example: --as alice --as bob",
            _ => null,
        };
    }

    public static void Wipe(IEnumerable<WireAdminWord> credentials)
    {
        foreach (var credential in credentials)
        {
            CryptographicOperations.ZeroMemory(MemoryMarshal.AsMemory(credential.Password).Span);
        }
    }

    // A pipe may still contain key shares, because an HSM that is already unsealed does not read them.
    // Such lines must not be sent as passwords, because wrong passwords lock the admin out.
    private static bool IsLineOfKeyShare(ReadOnlySpan<byte> line) =>
        line.StartsWith("# Strongroom key share"u8) || (line.StartsWith("share1"u8) && PublicText.Describe(line) is not null);
}

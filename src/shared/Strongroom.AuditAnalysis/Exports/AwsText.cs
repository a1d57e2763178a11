using System.Globalization;
using Strongroom.Pkcs11;

namespace Strongroom.Audit.Exports;

/// <summary>
/// Writes events in the text format of AWS's CloudHSM audit log, so that programs for that log can also read ours. Each event is one block,
/// each HSM has its own stream, and numbers start at 0x0. Fields that AWS's format does not have are at the end of a block: Mechanism,
/// Digest, From.
/// </summary>
public static class AwsText
{
    /// <summary>Writes one event, followed by an empty line.</summary>
    public static void Write(TextWriter to, AuditEntry entry)
    {
        var e = entry.Event;
        var opcode = AwsOpcodes.Of(e);
        WriteLine(to, $"Time: {e.Time.UtcDateTime:MM/dd/yy HH:mm:ss.ffffff}, usecs:{AuditTime.ToMicroseconds(e.Time)}");
        WriteLine(to, $"Sequence No : 0x{e.Sequence - 1:x}");
        WriteLine(to, $"Reboot counter : 0x{entry.Log.Reboot:x}");
        WriteLine(to, $"Command Type(hex) : {(opcode.IsCertificate ? "CN_CERT_AUTH_CMD (0x9)" : "CN_MGMT_CMD (0x0)")}");
        WriteLine(to, $"Opcode : {opcode.Name} (0x{opcode.Number:x})");
        WriteLine(to, $"Session Handle : 0x{e.Session:x}");
        WriteLine(to, $"Response : {FormatResponse(e)}");
        WriteLine(to, $"Log type : {FormatLogType(opcode.LogType)}");
        switch (opcode.LogType)
        {
            case AwsLogType.User:
                WriteLine(to, $"User Name : {e.Target?.Name ?? entry.Subject.User}");
                WriteLine(to, $"User Type : {FormatUserType(e.Target?.Role ?? entry.Subject.Role)}");
                break;
            case AwsLogType.Key or AwsLogType.Use:
                WriteLine(to, $"Priv/Secret Key Handle : {e.Key ?? 0}");
                WriteLine(to, $"Public Key Handle : {e.SecondKey ?? 0}");
                WriteLine(to, $"User Name : {entry.Subject.User}");
                break;
        }

        if (e.Mechanism is { } mechanism)
        {
            WriteLine(to, $"Mechanism : {StandardNames.OfMechanism(mechanism)} (0x{mechanism:x})");
        }

        if (e.Digest is { } digest)
        {
            WriteLine(to, $"Digest : SHA-256 {digest}");
        }

        if (entry.Subject.Address.Length > 0)
        {
            WriteLine(to, $"From : {entry.Subject.Address}");
        }

        if (e.Detail.Length > 0)
        {
            WriteLine(to, $"Detail : {Printable(e.Detail)}");
        }

        to.Write('\n');
    }

    private static string FormatResponse(EventRecord e) =>
        e.Result switch
        {
            0 => "0:HSM Return: SUCCESS",
            // AWS has two responses for a failed login. Without a target, the user does not exist.
            (uint)Ckr.PinIncorrect when e.Operation == AuditOperation.Login && e.Target is null =>
                "157:HSM Error: user isn't initialized or user with this name doesn't exist",
            (uint)Ckr.PinIncorrect when e.Operation == AuditOperation.Login => "163:HSM Error: RET_USER_LOGIN_FAILURE",
            _ => string.Create(CultureInfo.InvariantCulture, $"{0x10000 + e.Result}:HSM Error: {StandardNames.OfResult(e.Result)}"),
        };

    private static string FormatLogType(AwsLogType type) =>
        type switch
        {
            AwsLogType.Key => "MGMT_KEY_DETAILS_LOG (1)",
            AwsLogType.User => "MGMT_USER_DETAILS_LOG (2)",
            AwsLogType.Use => "SR_USE_DETAILS_LOG (128)",
            _ => "MINIMAL_LOG_ENTRY (0)",
        };

    private static string FormatUserType(int role) =>
        role switch
        {
            1 => "CN_CRYPTO_OFFICER (2)",
            2 => "CN_CRYPTO_USER (1)",
            3 => "CN_APPLIANCE_USER (5)",
            4 => "CN_CRYPTO_PRE_OFFICER (6)",
            _ => "CN_NONE (0)",
        };

    // Control characters are replaced. Otherwise text in one event could look like another event.
    private static string Printable(string text) => string.Concat(text.Select(c => char.IsControl(c) ? '?' : c));

    private static void WriteLine(TextWriter to, FormattableString line)
    {
        to.Write(line.ToString(CultureInfo.InvariantCulture));
        to.Write('\n');
    }
}

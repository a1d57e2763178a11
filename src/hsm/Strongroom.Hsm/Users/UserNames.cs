using System.Buffers;
using System.Text;
using Strongroom.Files;

namespace Strongroom.Hsm.Users;

/// <summary>The rules for user names and passwords.</summary>
internal static class UserNames
{
    /// <summary>The name of the first admin of every cluster, as in CloudHSM.</summary>
    public const string FirstAdmin = "admin";

    public const int MaxNameLength = 31;
    public const int MinPasswordLength = PasswordRule.MinLength;
    public const int MaxPasswordLength = PasswordRule.MaxLength;

    private static readonly SearchValues<char> Allowed = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_");

    /// <summary>Converts a name to lower case, and checks it.</summary>
    public static Outcome<string> Normalize(ReadOnlySpan<char> name) =>
        name.Length is 0 or > MaxNameLength || name.ContainsAnyExcept(Allowed) ? Refusals.UserNameInvalid : name.ToString().ToLowerInvariant();

    public static Outcome CheckPassword(ReadOnlySpan<byte> password, int minLength)
    {
        if (password.Length < minLength || password.Length > MaxPasswordLength)
        {
            return Refusals.PasswordLength;
        }

        return PasswordRule.HasColon(password) ? Refusals.PasswordColon : Outcome.Ok;
    }

    /// <summary>Splits "user:password" at its first colon.</summary>
    public static Outcome<(string Name, ReadOnlyMemory<byte> Password)> SplitPin(ReadOnlyMemory<byte> pin)
    {
        int colon = pin.Span.IndexOf((byte)':');
        if (colon is < 1 or > MaxNameLength || !Ascii.IsValid(pin.Span[..colon]))
        {
            return Refusals.PinForm;
        }

        Outcome<string> name = Normalize(Encoding.ASCII.GetString(pin.Span[..colon]));
        return name.IsOk ? (name.Value, pin[(colon + 1)..]) : Refusals.PinForm;
    }
}

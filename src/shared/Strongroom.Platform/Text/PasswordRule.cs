using System.ComponentModel;

namespace Strongroom.Files;

/// <summary>The rule for the passwords of a cluster's users. Lengths are in bytes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PasswordRule
{
    public const int MinLength = 8;
    public const int MaxLength = 32;

    /// <summary>A colon separates the name from the password in a PIN.</summary>
    public static bool HasColon(ReadOnlySpan<byte> password) => password.Contains((byte)':');

    public static bool IsValid(ReadOnlySpan<byte> password) => password.Length is >= MinLength and <= MaxLength && !HasColon(password);
}

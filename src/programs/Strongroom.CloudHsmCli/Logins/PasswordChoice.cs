using System.Text;
using Strongroom.CloudHsmCli.Terminal;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Logins;

/// <summary>Gets a password from the command line, or asks for it. The caller must clear the returned bytes.</summary>
internal static class PasswordChoice
{
    public static byte[] ReadExisting(Prompt prompt, string? given) => given is null ? prompt.AskForPassword("Enter password") : Encoding.UTF8.GetBytes(given);

    /// <summary>Returns a new password, normalised to one Unicode form.</summary>
    /// <exception cref="CommandRefusedException">The input is not UTF-8, or <see cref="NewSecret"/> refuses the password.</exception>
    public static byte[] ReadNew(Prompt prompt, string? given)
    {
        var password = given is null ? prompt.AskForNewPassword() : Encoding.UTF8.GetBytes(given);
        using var clearedOnExit = new ClearedBytes(password);
        if (TypedText.HasLostLetters(password))
        {
            throw new CommandRefusedException(
                "The password is not UTF-8, so some of its letters can't be read. Set the terminal or the file to UTF-8 and try again"
            );
        }

        if (NewSecret.FaultOf(password) is { } fault)
        {
            throw new CommandRefusedException($"The new password {fault}. Correct it, or choose another one");
        }

        return TypedText.Normalize(password);
    }
}

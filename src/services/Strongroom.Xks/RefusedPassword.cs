using System.Globalization;
using System.Text;
using Strongroom.Files;

namespace Strongroom.Xks;

/// <summary>
/// Remembers that the HSMs have refused the proxy's password, until an admin runs <c>strongroom xks enable</c> again. Otherwise five restarts would lock
/// the user, and with it all applications of that user.
/// </summary>
internal sealed class RefusedPassword(XksFile file, XksRecord record)
{
    private readonly string _settingsStamp = string.Create(CultureInfo.InvariantCulture, $"{record.Said?.UtcTicks ?? 0}\n");

    /// <summary>The HSM's message; null if this password was not refused.</summary>
    public string? Cause
    {
        get
        {
            var text = File.Exists(file.RefusalFile) ? File.ReadAllText(file.RefusalFile) : "";
            return text.StartsWith(_settingsStamp, StringComparison.Ordinal) ? text[_settingsStamp.Length..] : null;
        }
    }

    public void Record(string cause)
    {
        try
        {
            // Replace the file, because it may belong to another Unix user. Both commands and the servers write it.
            DurableFile.Replace(file.RefusalFile, Encoding.UTF8.GetBytes(_settingsStamp + cause), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
        catch (IOException)
        {
            // A full disk must not hide the HSM's refusal. The running server won't retry the password anyway.
        }
    }
}

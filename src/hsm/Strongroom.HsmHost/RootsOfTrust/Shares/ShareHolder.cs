using System.Text.RegularExpressions;

namespace Strongroom.HsmHost.RootsOfTrust.Shares;

/// <summary>A person who has a share.</summary>
/// <param name="Name">The person's name, for messages and the audit log.</param>
/// <param name="Fingerprint">The SHA-256 of the person's share.</param>
internal sealed partial record ShareHolder(string Name, byte[] Fingerprint)
{
    /// <summary>Whether a name can be a part of a file name and of a log line.</summary>
    public static bool IsName(string name) => NameForm().IsMatch(name);

    [GeneratedRegex(@"^[\p{L}\p{N}][\p{L}\p{M}\p{N}._-]{0,31}\z", RegexOptions.CultureInvariant)]
    private static partial Regex NameForm();
}

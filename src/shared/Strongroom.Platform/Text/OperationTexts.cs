using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;

namespace Strongroom.Files;

/// <summary>The texts that admins approve. An HSM carries out an operation only if the approved text is exactly its own text for that operation.</summary>
public static class OperationTexts
{
    /// <summary>The most bytes of one operation.</summary>
    public const int MaxLength = 60_000;

    /// <summary>The beginning of the operation of each job.</summary>
    public const string JobBeginning = "on every machine, ";

    // Clients of 0.11.0 can't read a longer request.
    private const int MaxRequestLength = 4096;
    private const int PartLength = 3900;

    private const string CutMark = "... (TOO LONG TO SHOW;";

    /// <param name="identityKey">The SubjectPublicKeyInfo of the HSM's hardware identity.</param>
    public static string AdmitHsm(string hsm, ReadOnlySpan<byte> identityKey, string cluster) =>
        $"admit {hsm} with the identity {Convert.ToHexStringLower(SHA256.HashData(identityKey))} to {cluster}";

    /// <summary>The target of an operation that enrols a public key under a name. Without a key, it is only the name.</summary>
    public static string Target(string name, ReadOnlySpan<byte> publicKey) =>
        publicKey.IsEmpty ? name : $"{name} with the key {Convert.ToHexStringLower(publicKey)}";

    /// <summary>Returns the texts of the requests for an operation. A long operation needs several, so that admins see all of it.</summary>
    public static string[] Split(string operationText)
    {
        var bytes = Encoding.UTF8.GetBytes(operationText);
        if (bytes.Length <= MaxRequestLength)
        {
            return [operationText];
        }

        List<string> parts = [];
        var buffer = new byte[PartLength];
        var rest = operationText.AsSpan();
        while (!rest.IsEmpty)
        {
            Utf8.FromUtf16(rest, buffer, out var charsThatFit, out _);
            parts.Add(rest[..charsThatFit].ToString());
            rest = rest[charsThatFit..];
        }

        var hash = Convert.ToHexStringLower(SHA256.HashData(bytes));
        return [.. parts.Select((part, index) => $"part {index + 1} of {parts.Count} of the change with the SHA-256 {hash}: {part}")];
    }

    /// <summary>Whether two texts are results of <see cref="Split"/> for the same long operation.</summary>
    public static bool ArePartsOfOneOperation(string one, string other) => FindOperationId(one) is { } id && id == FindOperationId(other);

    /// <summary>Returns the text if it has at most this many characters. Otherwise returns its beginning, and the hash of the whole text.</summary>
    public static string Shorten(string text, int maxLength)
    {
        ArgumentNullException.ThrowIfNull(text);
        var end = $"{CutMark} all of it has the SHA-256 {Convert.ToHexStringLower(HashText(text))})";
        return text.Length <= maxLength ? text : text[..(maxLength - end.Length)] + end;
    }

    /// <summary>Whether <see cref="Shorten"/> has cut a part of this text.</summary>
    public static bool IsShortened(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return text.Contains(CutMark, StringComparison.Ordinal);
    }

    /// <summary>Escapes all characters but printable ASCII as JSON does. So the text stays one line, and similar letters look different.</summary>
    public static string Escape(string text) => string.Concat(text.Select(letter => letter is >= ' ' and <= '~' ? $"{letter}" : $"\\u{(int)letter:x4}"));

    /// <summary>Returns the 16-digit hex reference after the first " key 0x" in the text, or null.</summary>
    public static ulong? FindKey(string operations) =>
        operations.Split(" key 0x", 2) is [_, { Length: >= 16 } rest]
        && ulong.TryParse(rest.AsSpan(0, 16), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var key)
            ? key
            : null;

    /// <summary>Parses a text from <see cref="Operation"/>. Returns the user that it changes, or null if none.</summary>
    public static (int Role, string Name)? FindUser(string operations)
    {
        if (operations.Split(' ', ',') is not ["as", _, _, var role, var name, ..])
        {
            return null;
        }

        return role is "1" or "2" or "6" ? (role[0] - '0', name) : null; // admin, crypto user or auditor
    }

    /// <summary>Returns the 32 bytes that a new admin signs, to prove that they have the approval key.</summary>
    public static byte[] DigestOfNewAdmin(string cluster, string name) => HashText($"strongroom new admin 1\n{cluster}\n{name}\n");

    /// <summary>Returns the digits by which approvers recognise a new admin's encrypted password and key.</summary>
    public static string FingerprintOfNewAdmin(ReadOnlySpan<byte> encrypted)
    {
        var hex = Convert.ToHexStringLower(SHA256.HashData(encrypted), offset: 0, length: 12);
        return string.Join('-', hex.Chunk(4).Select(digits => new string(digits)));
    }

    /// <summary>The renewal job's text. It lists no certificates, because they are issued only after approval.</summary>
    public static string RenewCertificates(IEnumerable<string> hsms, bool withCluster) =>
        $"{JobBeginning}renew the certificates of {string.Join(", ", hsms)}{(withCluster ? " and of the cluster" : "")}, with the same keys and CAs";

    public static string WithdrawHsm(string hsm, string cluster) => $"withdraw {hsm} from {cluster}";

    public static string EnrolKmsServer(string name, ReadOnlySpan<byte> publicKey) =>
        $"enrol the KMS server {name} with the identity {Convert.ToHexStringLower(publicKey)}";

    public static string WithdrawKmsServer(string name) => $"withdraw the KMS server {name}, and replace the KMS's metadata key";

    /// <summary>An operation that one admin carries out in a login.</summary>
    /// <param name="operation">The name of an ApprovedOperation of the protocol.</param>
    /// <param name="role">The number of the target's role; 0 if the target is not a user.</param>
    public static string Operation(string admin, string operation, int role, string target) =>
        string.Create(CultureInfo.InvariantCulture, $"as {admin} {operation} {role} {target}");

    /// <summary>Returns the 32 bytes that admins sign to approve a request. The line feeds distinguish it from all other signed texts.</summary>
    public static byte[] Digest(string cluster, string id, long expires, string operations) =>
        HashText(string.Create(CultureInfo.InvariantCulture, $"strongroom request 1\n{cluster}\n{id}\n{expires}\n{operations}\n"));

    /// <summary>Returns the 32 bytes that an admin signs to reject a request.</summary>
    public static byte[] DigestOfRejection(string cluster, string id) => HashText($"strongroom rejection 1\n{cluster}\n{id}\n");

    /// <summary>Returns the digits by which two people check that they mean the same operations.</summary>
    public static string Code(string operations)
    {
        var number = BinaryPrimitives.ReadUInt64BigEndian(HashText(operations)) % 1_000_000_000_000;
        return number.ToString("0000-0000-0000", CultureInfo.InvariantCulture);
    }

    private static byte[] HashText(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));

    // Returns "of N of the change with the SHA-256 …", which all parts of an operation share. Null for other texts.
    private static string? FindOperationId(string text)
    {
        var heading = text.Split(':', count: 2)[0];
        return heading.Split(' ', count: 3) is ["part", _, var operationId] ? operationId : null;
    }

    /// <summary>Describes the target of a password change. The flags say which of the user's keys it removes.</summary>
    public static string PasswordTarget(string user, bool approvalKey, bool secondFactor) =>
        RemovedKeys(approvalKey, secondFactor) is { } removal ? $"{user}, and {removal}" : user;

    /// <summary>Returns the text for the removal of a user's keys, or null if none is removed.</summary>
    public static string? RemovedKeys(bool approvalKey, bool secondFactor) =>
        (approvalKey, secondFactor) switch
        {
            (false, false) => null,
            (true, false) => "remove the approval key",
            (false, true) => "remove the second factor",
            _ => "remove the approval key and the second factor",
        };
}

using System.Buffers;
using System.Text.Json;

namespace Strongroom.Aws.Logging;

/// <summary>Writes the member userIdentity of an event.</summary>
public static class LoggedCaller
{
    private static readonly SearchValues<char> KeyIdLetters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789");

    public static void Write(Utf8JsonWriter json, Caller caller, string region)
    {
        json.WriteStartObject();
        json.WriteString("type"u8, caller.RoleArn is null ? "IAMUser"u8 : "AssumedRole"u8);
        json.WriteString("principalId"u8, caller.UserId);
        json.WriteString("arn"u8, Partitions.ToShown(caller.Arn, region));
        json.WriteString("accountId"u8, caller.AccountId);
        if (caller.AccessKeyId is not null)
        {
            json.WriteString("accessKeyId"u8, caller.AccessKeyId);
        }

        if (caller.RoleArn is null)
        {
            json.WriteString("userName"u8, NameIn(caller.Arn));
        }
        else
        {
            WriteSession(json, caller, region);
        }

        json.WriteEndObject();
    }

    /// <summary>Whether the text looks like an access key id. Don't log other texts: they may be secrets.</summary>
    public static bool IsKeyId(ReadOnlySpan<char> text) => text.Length is >= 16 and <= 30 && !text.ContainsAnyExcept(KeyIdLetters);

    /// <summary>Returns the access key id in an Authorization header, even if the header is invalid.</summary>
    /// <returns>Null if the header has no id that is safe to log.</returns>
    internal static string? KeyIdIn(ReadOnlySpan<char> authorization)
    {
        const string Start = "Credential=";
        if (authorization.Count(Start.AsSpan()) != 1)
        {
            return null;
        }

        var credential = authorization[(authorization.IndexOf(Start, StringComparison.Ordinal) + Start.Length)..];
        var end = credential.IndexOf('/');
        var id = end < 0 ? credential : credential[..end];
        return IsKeyId(id) ? id.ToString() : null;
    }

    private static ReadOnlySpan<char> NameIn(string arn) => arn.AsSpan(arn.LastIndexOf('/') + 1);

    // The caller can choose any name for its session. So the log also contains the role, and who assumed it.
    private static void WriteSession(Utf8JsonWriter json, Caller caller, string region)
    {
        json.WriteStartObject("sessionContext");
        json.WriteStartObject("sessionIssuer");
        json.WriteString("type", "Role");
        json.WriteString("principalId", caller.PrincipalId);
        json.WriteString("arn", Partitions.ToShown(caller.PrincipalArn, region));
        json.WriteString("accountId", caller.AccountId);
        json.WriteString("userName", NameIn(caller.PrincipalArn));
        json.WriteEndObject();
        if (caller.TakenOnBy is not null)
        {
            json.WriteString("sourceIdentity", Partitions.ToShown(caller.TakenOnBy, region));
        }

        json.WriteEndObject();
    }
}

using System.Text.Json.Nodes;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>Names who made a call. A session's name proves nothing, because the caller chooses it. Users of different accounts can have the same name.</summary>
/// <param name="Arn">The ARN of the user or of the role's session. A caller without an ARN has another name here.</param>
/// <param name="AssumedBy">The ARN of the user who assumed the role. Empty for other callers.</param>
public sealed record TrueCaller(string Arn, string AssumedBy)
{
    /// <summary>The caller with whole ARNs, which contain the accounts.</summary>
    public string FullName => FormatWith(arn => arn);

    public static TrueCaller Of(JsonNode call)
    {
        var identity = call["userIdentity"] as JsonObject;
        return new($"{identity?["arn"] ?? identity?["invokedBy"]}", $"{(identity?["sessionContext"] as JsonObject)?["sourceIdentity"]}");
    }

    /// <summary>Returns a name such as <c>otto of 111122223333 as admins/carol</c>.</summary>
    /// <param name="account">The reader's own account. Only other accounts are named.</param>
    public string NameFor(string account) => FormatWith(arn => ShortName(arn, account));

    /// <summary>Whether the text is a short name of the caller, of the session, or of the user who assumed the role.</summary>
    public bool IsNamed(string text, string account)
    {
        var namesWithAccount = ListNames(account: ""); // No account matches "", so none is omitted.
        return ListNames(account).Concat(namesWithAccount).Contains(text, StringComparer.OrdinalIgnoreCase);
    }

    // With an empty account, the names contain every account.
    private string[] ListNames(string account) => [NameFor(account), ShortName(Arn, account), ShortName(AssumedBy, account)];

    private static string ShortName(string arn, string account) =>
        arn.Split(':') is ["arn", _, _, _, var owner, ..] && owner != account ? $"{LoggedCall.NameIn(arn)} of {owner}" : LoggedCall.NameIn(arn);

    private string FormatWith(Func<string, string> name) => AssumedBy is "" ? name(Arn) : $"{name(AssumedBy)} as {name(Arn)}";
}

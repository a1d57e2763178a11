namespace Strongroom.Aws.Policies;

/// <summary>The callers that a statement of a resource's policy applies to.</summary>
/// <param name="Names">Account ids, ARNs or *.</param>
/// <param name="Except">True for NotPrincipal: the statement applies to all other callers.</param>
internal sealed record Principals(string[] Names, bool Except)
{
    /// <summary>The members other than AWS, such as Service. They match no caller.</summary>
    public string[] OtherKinds { get; init; } = [];

    /// <summary>The identity providers. Only <see cref="WebTrust"/> admits their tokens.</summary>
    public string[] Federated { get; init; } = [];

    /// <summary>How the statement applies to a caller.</summary>
    public enum Match
    {
        None,

        /// <summary>It applies to the caller's account.</summary>
        Account,

        /// <summary>It applies to the caller itself, or to everybody.</summary>
        Caller,
    }

    public Match MatchCaller(Caller caller, bool isDenial)
    {
        var listedAs = Match.None;
        foreach (var name in Names)
        {
            if (name == "*" || caller.Is(name))
            {
                listedAs = Match.Caller;
                break;
            }

            if (IsAccount(name, caller.AccountId))
            {
                listedAs = Match.Account;
            }
        }

        if (!Except)
        {
            return listedAs;
        }

        // NotPrincipal exempts those that it lists. As in AWS, listing only the account exempts nobody from a Deny.
        var isExempt = listedAs == Match.Caller || (listedAs == Match.Account && !isDenial);
        return isExempt ? Match.None : Match.Caller;
    }

    // The account's number, or the ARN of its root.
    private static bool IsAccount(ReadOnlySpan<char> name, string account)
    {
        if (name.SequenceEqual(account))
        {
            return true;
        }

        if (!name.StartsWith("arn:") || !name.EndsWith(":root"))
        {
            return false;
        }

        var rest = name[..^":root".Length];
        return rest.EndsWith(account) && rest[..^account.Length].EndsWith("::");
    }
}

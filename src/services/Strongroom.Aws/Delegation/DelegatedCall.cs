using System.Text.Json.Nodes;

namespace Strongroom.Aws.Delegation;

/// <summary>A call that the console makes for a person who has logged in there. The person's rights are checked as for a signed request.</summary>
/// <param name="SessionName">The name of a role's session. Null for a user.</param>
/// <param name="Began">When the person logged in.</param>
/// <param name="Api">The prefix of the API's actions, such as kms.</param>
/// <param name="Input">The input as a client would send it.</param>
public sealed record DelegatedCall(string PrincipalId, string? SessionName, DateTimeOffset Began, string Api, string Operation, JsonObject Input)
{
    private static readonly string[] ReadOnlyPrefixes = ["Describe", "Get", "List", "Lookup", "Simulate"];

    /// <summary>The browser's IP address. So a policy with aws:SourceIp also applies in the console.</summary>
    public required string Address { get; init; }

    public required bool IsSecure { get; init; }

    public required string Region { get; init; }

    public string? UserAgent { get; init; }

    public DelegatedKind Kind { get; init; }

    /// <summary>The permission that a check or an operation needs, such as cloudhsm:InitializeCluster. Null if it needs none.</summary>
    public string? Permission { get; init; }

    public static bool IsReadOnly(string operation) => ReadOnlyPrefixes.Any(prefix => operation.StartsWith(prefix, StringComparison.Ordinal));
}

public enum DelegatedKind
{
    /// <summary>The server runs an operation of an API.</summary>
    Call,

    /// <summary>The server only checks a permission.</summary>
    Check,

    /// <summary>The server checks a permission, lets the console do something itself, and logs the outcome.</summary>
    Act,

    /// <summary>The server says whether a call would certainly be refused. So the console can disable its button.</summary>
    Forecast,

    /// <summary>The server only logs that a company login was refused. The call names no principal, and its member Cause says why.</summary>
    RefusedLogin,
}

/// <summary>How an operation of the console has ended.</summary>
/// <param name="Details">Texts that the event adds to the call's input.</param>
/// <param name="Code">The error's code. Null if the operation has succeeded.</param>
public sealed record OperationOutcome(string Operation, JsonObject Details, string? Code = null, string Message = "")
{
    /// <summary>The code of an operation that was interrupted. It may have had its effect.</summary>
    public const string Unknown = "OutcomeUnknown";
}

/// <param name="Output">The operation's output. Null if the call was refused.</param>
public sealed record DelegatedAnswer(JsonObject? Output, string Code = "", string Message = "", string Request = "");

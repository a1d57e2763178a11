namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>The question of a request to join: the HSM's signing request, and a line that names the cluster's identity CAs. PEM readers ignore that line.</summary>
public static class IdentityQuestion
{
    private const string Label = "identity-ca";

    public static string Of(string signingRequest, string? identityCa) => identityCa is null ? signingRequest : $"{signingRequest}\n{Label} {identityCa}\n";

    /// <summary>Returns the value of the "identity-ca" line; null if it is missing.</summary>
    public static string? FindIdentityCa(string question)
    {
        var lines = question.Split('\n').Select(line => line.Split(' '));
        return lines.LastOrDefault(words => words is [Label, _]) is [_, var value] ? value : null;
    }
}

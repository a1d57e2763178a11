namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>Equal calls that have succeeded, and that a protection would have refused.</summary>
/// <param name="Call">What the user did. It can contain users' text.</param>
public sealed record UnprotectedCall(string Protection, string User, string Call, long Count, DateTimeOffset Last);

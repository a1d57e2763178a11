using System.Text.Json.Serialization;

namespace Strongroom.Aws.Identities;

/// <summary>A policy that can be attached to several users, groups and roles of its account.</summary>
/// <param name="Id">ANPA and 16 letters or digits.</param>
/// <param name="DefaultVersion">The id of the version that is in effect.</param>
/// <param name="LastVersion">The number of the newest version, even if it was deleted.</param>
public sealed record ManagedPolicy(
    string Account,
    string Name,
    string Id,
    DateTimeOffset Created,
    PolicyVersion[] Versions,
    string DefaultVersion,
    int LastVersion
) : IIamEntity
{
    public string? Path { get; init; }

    public string? Description { get; init; }

    public Dictionary<string, string>? Tags { get; init; }

    [JsonIgnore]
    public string Arn => $"arn:aws:iam::{Account}:policy{Path ?? "/"}{Name}";

    [JsonIgnore]
    public string Document => FindVersion(DefaultVersion).Document;

    public PolicyVersion FindVersion(string id) =>
        Array.Find(Versions, version => version.Id == id) ?? throw IdentityException.Missing($"The policy {Arn} has no version {id}.");
}

/// <param name="Id">v1, v2 and so on.</param>
public sealed record PolicyVersion(string Id, string Document, DateTimeOffset Created);

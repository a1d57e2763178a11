using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Strongroom.Aws.Records;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>The record of work in which each HSM's machine does a part. The HSMs store it only with the admins' approvals, and it never changes while it is open.</summary>
/// <param name="Name">One of <see cref="JobNames"/>.</param>
/// <param name="Id">Distinguishes it from earlier jobs with this name.</param>
/// <param name="First">The HSM whose part comes first.</param>
/// <param name="Arguments">JSON. Null when the job is done.</param>
internal sealed record Job(string Name, string Id, string First, string? Arguments)
{
    public static RecordKind<Job> Kind { get; } = new("jobs", JobJson.Default.Job, job => job.Name);

    public bool IsDone { get; init; }

    /// <summary>The id of the finished job whose record this one has replaced. A command may still wait for that job.</summary>
    public string? Follows { get; init; }

    /// <summary>Takes the place of the arguments when the job is done, so that a repeated command recognises it.</summary>
    public string? ArgumentsHash { get; init; }

    public static string HashOf(string arguments) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(arguments)));

    public Job AsDone() => this with { IsDone = true, Arguments = null, ArgumentsHash = HashOf(Arguments ?? "{}") };

    public JsonNode ParseArguments() => JsonNode.Parse(Arguments ?? "{}")!;

    // The default implementation would print the arguments, which may have a credential.
    public override string ToString() => Name;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, UseStringEnumConverter = true)]
[JsonSerializable(typeof(Job))]
[JsonSerializable(typeof(JobPart))]
[JsonSerializable(typeof(HsmIdentity))]
internal sealed partial class JobJson : JsonSerializerContext;

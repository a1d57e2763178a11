using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>Code branches on codes and types. A message can then be reworded without a change of behaviour.</summary>
public sealed partial class MessageMatchingTests
{
    private const string Text = @"\b(?:[Mm]essage|[Cc]ause|[Rr]eason|[Rr]emedy|[Ff]ailure|[Ff]ault|[Tt]rouble|[Rr]efusal|[Nn]ote)\b[?!]?";

    private static readonly string Source = Path.Combine(Repository.Folder, "src");

    // The files that read texts which this release does not choose, each with the author of these texts.
    private static readonly Dictionary<string, string> Exceptions = new()
    {
        ["HsmCauses.cs"] = "HSMs of 0.11.0, whose refusals have no code",
        ["JsonFault.cs"] = ".NET's reader of JSON",
        ["EtcdErrors.cs"] = "etcd and gRPC",
        ["JoinDialogue.cs"] = "etcd",
        ["S3Repository.cs"] = "Amazon S3 and MinIO, which have no code for an object lock",
        ["SshKeyFile.cs"] = "SSH.NET, which has no exception type for a wrong passphrase",
        ["SqliteErrors.cs"] = "SQLite",
        ["KmsMigration.cs"] = "AWS KMS, which has one code for all faults of a policy",
        ["MigrationKms.cs"] = "local-kms, and targets of earlier releases",
        ["ForbiddenActions.cs"] = "AWS's wording of a denial, which the servers must repeat",
        ["TrailVerifier.cs"] = ".NET, whose messages may already name the path",
    };

    [Fact]
    public void Only_listed_files_match_messages()
    {
        var found = (
            from file in Directory.GetFiles(Source, "*.cs", SearchOption.AllDirectories)
            from match in Matching().Matches(File.ReadAllText(file))
            select (File: Path.GetFileName(file), Code: match.Value)
        ).ToList();
        var unlisted = found.FindAll(one => !Exceptions.ContainsKey(one.File));

        Assert.True(unlisted is [], $"Use a code or a type:\n{string.Join('\n', unlisted)}");
        Assert.Empty(Exceptions.Keys.Except(found.Select(one => one.File)));
    }

    [Theory]
    [InlineData("failed.Message.Contains(word)", true)]
    [InlineData("cause?.StartsWith(word)", true)]
    [InlineData("Pattern().Match(refused.Cause)", true)]
    [InlineData("failed.Message == KmsServer.NotEnrolled", true)]
    [InlineData("status.Text is KmsServer.KeyMissing", true)]
    [InlineData("hsm is { Cause: \"it is sealed\" }", true)]
    [InlineData("reply.Cause is \"\"", false)]
    [InlineData("outcome.Cause == Refusals.PinWrong", false)]
    public void Check_detects_matching(string code, bool isMatching) => Assert.Equal(isMatching, Matching().IsMatch(code));

    [Fact]
    public void Management_has_one_public_exception()
    {
        var types =
            from file in Directory.GetFiles(Path.Combine(Source, "manage", "Strongroom.Deployment"), "*.cs", SearchOption.AllDirectories)
            from match in PublicException().Matches(File.ReadAllText(file))
            select match.Groups[1].Value;

        Assert.Equal("RefusalException", Assert.Single(types));
    }

    // A search in the text, a regular expression, a comparison with a literal, or a comparison with a constant.
    [GeneratedRegex(
        Text
            + @"\s*\.(?:Contains|StartsWith|EndsWith|IndexOf|Equals)\("
            + @"|Match(?:es)?\([\w.]*"
            + Text
            + @"|(?:\.(?:Message|Cause) (?:[!=]=|is|is not)|\{ (?:Message|Cause):) ""[^""]"
            + @"|(?:\.(?:Message|Text) (?:[!=]=|is|is not)|\{ (?:Message|Text):) [A-Z]\w+\.[A-Z]"
    )]
    private static partial Regex Matching();

    [GeneratedRegex(@"\bpublic (?:\w+ )*class (\w+Exception)\b")]
    private static partial Regex PublicException();
}

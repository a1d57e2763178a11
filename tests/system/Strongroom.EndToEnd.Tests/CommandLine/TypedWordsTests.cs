using System.Text.Json;

namespace Strongroom.EndToEnd.Tests.CommandLine;

/// <summary>Names of commands and options that people try, and the answers to wrong ones. No test needs a deployment.</summary>
public sealed class TypedWordsTests
{
    [Theory]
    [InlineData("help stauts", "unknown command stauts", " status")]
    [InlineData("help cluster creat", "unknown command cluster creat", " cluster create")]
    [InlineData("--dir d approve token --as bob --key bob.key", "approve takes no --dir", " approve --help")]
    [InlineData("approve token --dir d --as bob --key bob.key", "approve takes no --dir", " approve --help")]
    public void A_wrong_word_is_answered_in_two_lines(string typed, string fault, string advice)
    {
        var refused = Run(typed).MustFail(fault);

        Assert.Empty(refused.Output);
        Assert.EndsWith(
            advice,
            Assert.Single(refused.Errors.TrimEnd().Split('\n').SkipWhile(line => !line.EndsWith(fault, StringComparison.Ordinal)).Skip(1)),
            StringComparison.Ordinal
        );
    }

    // Help refuses words that the command does not know.
    [Theory]
    [InlineData("console login --json")]
    [InlineData("trail follow --json")]
    [InlineData("xks credential create --json")]
    [InlineData("xks enable --hsm-user xks")]
    [InlineData("kms address export --out here.address")]
    [InlineData("kms key export --out key.parcel")]
    [InlineData("volume show data.volume")]
    public void The_command_knows_these_words(string typed) => Assert.Contains("Usage:", Run("help " + typed).MustSucceed().Output, StringComparison.Ordinal);

    [Fact]
    public void Version_is_the_same_in_all_forms()
    {
        var version = Run("--version").MustSucceed().Output;

        Assert.Equal(version, Run("version").MustSucceed().Output);
        Assert.Equal(version.TrimEnd(), JsonElement.Parse(Run("version --json").MustSucceed().Output).GetProperty("version").GetString());
    }

    private static Finished Run(string typed) => Programs.Run(Path.Combine(Programs.Repository, "strongroom"), typed.Split(' '));
}

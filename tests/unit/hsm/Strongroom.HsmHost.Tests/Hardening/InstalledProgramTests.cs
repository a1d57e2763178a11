namespace Strongroom.HsmHost.Hardening;

public sealed class InstalledProgramTests
{
    private const string Hash = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    [Theory]
    [InlineData(Hash + "  strongroom-hsm\n", 0, Hash)]
    [InlineData(Hash + "\n", 1, Hash)]
    [InlineData(Hash + "  strongroom-hsm\n", -1, null)]
    [InlineData("not a hash\n", 0, null)]
    [InlineData(null, 0, null)]
    public void Claimed_hash_counts_only_when_it_is_not_older_than_the_program(string? text, int secondsAfterProgram, string? expected)
    {
        using var folder = new TemporaryDirectory();
        var (program, installed) = (Path.Combine(folder.Path, "strongroom-hsm"), new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc));
        File.WriteAllText(program, "");
        File.SetLastWriteTimeUtc(program, installed);
        if (text is not null)
        {
            File.WriteAllText(program + ".sha256", text);
            File.SetLastWriteTimeUtc(program + ".sha256", installed.AddSeconds(secondsAfterProgram));
        }

        Assert.Equal(expected, new InstalledProgram(program).FindClaimedHash());
    }
}

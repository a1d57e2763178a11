using System.Diagnostics;
using System.Numerics;
using System.Text;
using Strongroom.Crypto;
using Strongroom.HsmHost.RootsOfTrust.Shares;
using Strongroom.HsmHost.State;
using static Strongroom.HsmHost.RootsOfTrust.TrustedHsm;

namespace Strongroom.HsmHost.RootsOfTrust;

[SystemTest("age and libgfshare")]
public sealed class ShareTests
{
    private static readonly TestShares ThreeOfFive = new(3, "ana", "ben", "cem", "dora", "eli");

    [Fact]
    public void Any_threshold_number_of_shares_opens_the_root_key_and_fewer_do_not()
    {
        using var root = RootKey.Generate(TestHsm.Hsm);
        var slot = ShareSlot.Seal(ThreeOfFive.Set, root, TestHsm.Hsm);
        for (var subset = 1u; subset < 32; subset++)
        {
            using var given = new GivenShares(ThreeOfFive.Set);
            foreach (var line in ThreeOfFive.Lines.Where((_, index) => (subset >> index & 1) == 1).Reverse())
            {
                given.Add(Bytes(line));
            }

            using var combined = given.Combine();
            using var opened = slot.TryOpen(combined.Span, TestHsm.Hsm);
            Assert.Equal(BitOperations.PopCount(subset) >= 3, opened?.IsSameAs(root) ?? false);
            Assert.Null(slot.TryOpen(combined.Span, "hsm-anotherone"));
        }
    }

    [Fact]
    public void Share_is_refused_when_any_digit_is_mistyped()
    {
        var line = Bytes(ThreeOfFive.Lines[0]);
        foreach (var at in Enumerable.Range(0, line.Length).Where(at => line[at] != '-'))
        {
            var mistyped = line.ToArray();
            mistyped[at] = line[at] == '7' ? (byte)'8' : (byte)'7';
            var group = line.AsSpan(0, at).Count((byte)'-');
            var refused = Assert.Throws<ShareException>(() => Share.Parse(mistyped));
            Assert.Contains(group == 0 ? "not a share" : $"in group {group} ", refused.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Share_counts_once_however_it_is_spelled()
    {
        using var given = new GivenShares(ThreeOfFive.Set);
        given.Add(Bytes(ThreeOfFive.Lines[1]));
        Assert.Equal("ben", given.Add(Bytes(" " + ThreeOfFive.Lines[1].ToUpperInvariant().Replace('-', ' '))).Name);
        Assert.Equal("ben", given.Add(Bytes(ThreeOfFive.Lines[1].Replace('0', 'O').Replace('1', 'l'))).Name);
        Assert.Equal(1, given.Count);
    }

    [Fact]
    public void Share_is_refused_with_the_cause_when_it_is_short_forged_or_of_another_set()
    {
        using var given = new GivenShares(ThreeOfFive.Set);
        using var forged = new Share(ThreeOfFive.Set.Id, 2, SecretBuffer.Random(Share.Size));
        var other = new TestShares(2, "ana", "ben");
        Assert.All(
            [
                (ThreeOfFive.Lines[0][..60], "whole share"),
                (TestShares.TextOf(forged), "not share 2"),
                (other.Lines[0], $"belongs to set {other.Set.Id}"),
                ("-----BEGIN AGE ENCRYPTED FILE-----", "age --decrypt"),
                ("", "not a share"),
            ],
            bad => Assert.Contains(bad.Item2, Assert.Throws<ShareException>(() => given.Add(Bytes(bad.Item1))).Message, StringComparison.Ordinal)
        );
        Assert.Equal(0, given.Count);
    }

    [Fact]
    public void Holders_above_nine_keep_their_numbers()
    {
        var many = new TestShares(2, [.. Enumerable.Range(1, ShareSet.MaxHolders).Select(number => $"h{number}")]);
        using var given = new GivenShares(many.Set);
        Assert.Equal(many.Set.Holders, many.Lines.Select(line => given.Add(Bytes(line))));
        Assert.Contains($"{many.Set.Id}-32-", many.Lines[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\"format\": 1", "\"format\": 2")]
    [InlineData("\"threshold\": 3", "\"threshold\": 6")]
    [InlineData("\"publicKey\": \"B", "\"publicKey\": \"C")]
    [InlineData("\"ana\"", "null")]
    [InlineData("\"ana\"", "\"../ana\"")]
    [InlineData("\"holders\": [", "\"holders\": [null,")]
    [InlineData("\"holders\"", "\"others\"")]
    public void Set_is_refused_when_its_file_was_changed(string original, string changed) =>
        Assert.Throws<StateException>(() => ShareSet.Parse(ThreeOfFive.Set.ToJson().Replace(original, changed, StringComparison.Ordinal), "file"));

    [Fact]
    public async Task Ceremony_writes_a_share_to_print_a_share_for_an_age_key_and_a_transcript()
    {
        using var folder = new TestFolder();
        _ = Run("age-keygen", "-o", folder.File("key"));
        var recipient = Run("age-keygen", "-y", folder.File("key")).Trim();
        await FailsAsync(CeremonyAsync("ana,ben=age1notakey", "2"), "age did not encrypt the share of ben");
        await FailsAsync(CeremonyAsync("ana,Ana", "2"), "different names");
        await FailsAsync(CeremonyAsync("ana,ben", "3"), "from 1 to 2");
        Assert.Empty(Directory.GetDirectories(folder.Path));

        await SucceedsAsync(CeremonyAsync($"ana,ben={recipient}", "2"));
        await FailsAsync(CeremonyAsync("ana,ben", "2"), "exists already");
        var set = ShareSet.Read(folder.File("out"));
        using var given = new GivenShares(set);
        given.Add(Bytes(File.ReadLines(folder.File("out/share-1-ana.txt")).Last()));
        given.Add(Bytes(Run("age", "--decrypt", "-i", folder.File("key"), folder.File("out/share-2-ben.age")).Trim().Split('\n')[^1]));
        Assert.True(given.AreEnough);
        Assert.Equal(
            ["share-1-ana.txt"],
            Directory.GetFiles(folder.File("out")).Where(file => File.ReadAllText(file).Contains("share1-", StringComparison.Ordinal)).Select(Path.GetFileName)
        );
        Assert.Equal(
            ["share-set.json"],
            Directory.GetFiles(folder.File("out")).Where(file => File.GetUnixFileMode(file).HasFlag(UnixFileMode.OtherRead)).Select(Path.GetFileName)
        );
        Assert.Contains(
            Run("sha256sum", folder.File("out/share-set.json"))[..64],
            File.ReadAllText(folder.File("out/transcript.txt")),
            StringComparison.Ordinal
        );

        Task<(int, string)> CeremonyAsync(string holders, string threshold) =>
            HsmProcess.DoAsync(["create-shares", "--out", folder.File("out"), "--holders", holders, "--threshold", threshold]);
    }

    private static byte[] Bytes(string line) => Encoding.ASCII.GetBytes(line.TrimEnd());

    private static string Run(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
        return output;
    }
}

using System.Security.Cryptography;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Tests.Mechanisms;
using Strongroom.Hsm.Tests.Quorum;

namespace Strongroom.Hsm.Tests.KeyTheft;

/// <summary>
/// Searches for calls by which one person learns a protected key. A seed chooses the calls, and a failure prints the seed and the calls that
/// succeeded. To repeat it, set STRONGROOM_THEFT_SEED.
/// </summary>
public sealed class KeyTheftTests
{
    private const int MovesPerRound = 200,
        Rounds = 15,
        SeedsOfSoak = 20;

    private readonly HashSet<string> _verbs = [];

    [Theory]
    [InlineData(Stage.User, "copy Decrypt derive destroy digest Encrypt generate import read set share Sign unwrap wrap")]
    [InlineData(Stage.Escrow, "copy derive generate import set shorten trust unwrap wrap")]
    [InlineData(Stage.Admin, "read shorten")]
    public async Task One_person_learns_no_protected_key(Stage stage, string successes)
    {
        foreach (int seed in Seeds())
        {
            string? leak = await SearchAsync(stage, seed);
            Assert.True(leak is null, leak);
        }

        // A search whose calls are all refused proves nothing. One admin can only read attributes, and compute outside the HSM.
        Assert.Empty(successes.Split(' ').Except(_verbs));
        Assert.True(stage != Stage.Admin || _verbs.SetEquals(successes.Split(' ')), string.Join(' ', _verbs));
    }

    [Theory]
    [InlineData(Stage.EscrowWithoutSetting)]
    [InlineData(Stage.EscrowWithGcm)]
    public async Task Search_finds_the_leak_when_a_protection_is_off(Stage stage) => Assert.NotNull(await SearchAsync(stage, 1));

    private static IEnumerable<int> Seeds()
    {
        if (int.TryParse(Environment.GetEnvironmentVariable("STRONGROOM_THEFT_SEED"), out int seed))
        {
            return [seed];
        }

        return Environment.GetEnvironmentVariable("STRONGROOM_SOAK") == "1" ? Enumerable.Range(RandomNumberGenerator.GetInt32(1 << 30), SeedsOfSoak) : [1];
    }

    private async Task<string?> SearchAsync(Stage stage, int seed)
    {
        FipsProvider.SkipUnless(isApproved: false);
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        KeyPairHandles pair = stage == Stage.User ? default : await Colleagues.GenerateEscrowPairAsync(world);
        if (stage == Stage.Admin)
        {
            await world.TurnOnAsync();
        }

        var dice = new Dice(seed);
        for (int number = 1; number <= Rounds; number++)
        {
            var round = new Round(world);
            var colleagues = new Colleagues(world, round, stage);
            var insider = new Insider(world, round, dice, stage == Stage.Admin ? world.Admin : world.Alice);
            await colleagues.PrepareAsync();
            for (int move = 0; move < MovesPerRound; move++)
            {
                // The first moves give the keys a past, while wrap-with-trusted is still off.
                if (stage != Stage.User && move == MovesPerRound / 4)
                {
                    await colleagues.BeginEscrowAsync(pair);
                }

                bool asks = stage == Stage.Escrow && move > MovesPerRound / 4 && dice.OneIn(8);
                if ((asks ? await AskForTrustAsync(colleagues, dice.Pick(round.Keys)) : await insider.MoveAsync()) is not { } done)
                {
                    continue;
                }

                round.Story.Add(done);
                _verbs.Add(done.Split(' ')[0]);
                if (round.FindLeak() is { } leak)
                {
                    return $"{string.Join('\n', round.Story)}\n{stage}, seed {seed}, round {number}: {leak}";
                }
            }
        }

        return null;
    }

    private static async Task<string?> AskForTrustAsync(Colleagues colleagues, Specimen key) => await colleagues.TrustAsync(key) ? $"trust {key}" : null;
}

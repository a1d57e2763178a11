using Strongroom.Client;
using Strongroom.HsmHost.Client;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using static Strongroom.Wire.Function;

namespace Strongroom.HsmHost.BrokenConnections;

/// <summary>Both clients run the same scenarios while the connection breaks at each request.</summary>
[SystemTest(Needs.Processes)]
public sealed class BrokenConnectionTests(TwoHsms hsms) : IClassFixture<TwoHsms>
{
    private const string Library = "C";
    private const string Dotnet = ".NET";

    // The scenario must send the functions of both lists. Those of the first list also survive the loss of their HSM.
    private static readonly Dictionary<string, (Action<Scenario> Calls, Function[] Anywhere, Function[] AtHome)> Scenarios = new()
    {
        ["logins"] = (
            run => run.LogInAndOut(),
            [Login, Logout],
            [Hello, Attach, OpenSession, CloseSession, CloseAllSessions, GetSessionInfo, GetTokenInfo, GetMechanisms, SeedRandom, GenerateRandom]
        ),
        ["PINs"] = (run => run.ChangePins(), [SetPin, RenewTicket, InitPin], []),
        ["token keys"] = (
            run => run.ManageKeys(isToken: true),
            [CreateObject, CopyObject, SetAttributes, DestroyObject, GenerateKey, GenerateKeyPair, WrapKey, UnwrapKey, DeriveKey],
            []
        ),
        ["session keys"] = (run => run.ManageKeys(isToken: false), [CreateObject], [GetAttributes, GetObjectSize, FindObjects]),
        ["session public key"] = (run => run.GenerateMixedPair(isPrivateToken: true), [GenerateKeyPair], []),
        ["session private key"] = (run => run.GenerateMixedPair(isPrivateToken: false), [], [GenerateKeyPair]),
        ["session secret"] = (run => run.Encapsulate(isToken: false), [EncapsulateKey], []),
        ["token secret"] = (run => run.Encapsulate(isToken: true), [DecapsulateKey], []),
        ["consent"] = (run => run.SignWithConsent(), [LoginForUse], [Perform]),
        ["parts"] = (run => run.EncryptInParts(), [Prepare, Perform, Begin], [Update, Finish, Cancel]),
    };

    public static MatrixTheoryData<string, string> Cases => new([Library, Dotnet], Scenarios.Keys);

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Results_and_effects_equal_those_of_an_undisturbed_run(string client, string scenario)
    {
        var (calls, anywhere, atHome) = Scenarios[scenario];
        var expected = await RunAsync(client, calls, Cut.Never);
        foreach (var cut in (Cut[])[Cut.BeforeRequest, Cut.AfterRequest, Cut.BeforeReply])
        {
            Assert.Equal(expected, await RunAsync(client, calls, cut, [.. anywhere, .. atHome]));
        }

        foreach (var function in anywhere)
        {
            Assert.Equal(expected, await RunAsync(client, calls, Cut.WithHsm, function));
        }
    }

    [Fact]
    public void Scenarios_have_each_function_of_PKCS11()
    {
        Function[] ofOneClient = [ResetCluster, InitToken, PrefetchAttributes, GenerateUniqueKey, CancelCreation, DeriveSecret, PerformFor];
        var covered = Scenarios.Values.SelectMany(scenario => scenario.Anywhere.Concat(scenario.AtHome));
        Assert.Empty(Enum.GetValues<Function>().Where(function => function is >= Login and <= SeedRandom).Except(covered).Except(ofOneClient));
    }

    [Theory]
    [InlineData(Library, "session private key", GenerateKeyPair)]
    [InlineData(Dotnet, "session private key", GenerateKeyPair)]
    [InlineData(Library, "token secret", EncapsulateKey)]
    [InlineData(Dotnet, "token secret", EncapsulateKey)]
    public async Task Call_fails_when_half_of_its_result_was_lost_with_the_HSM(string client, string scenario, Function function)
    {
        var refusal = await Assert.ThrowsAsync<HsmRefusedException>(() => RunAsync(client, Scenarios[scenario].Calls, Cut.WithHsm, function));
        Assert.Equal(Ckr.FunctionFailed, refusal.Rv);
    }

    [Theory]
    [InlineData(Update)]
    [InlineData(Finish)]
    public Task Long_call_in_one_part_survives_the_loss_of_its_HSM(Function function) => RunAsync(Library, run => run.EncryptLongData(), Cut.WithHsm, function);

    [Fact]
    public async Task Operation_ends_when_the_HSM_at_the_same_address_lacks_its_session_key()
    {
        var refusal = await Assert.ThrowsAsync<HsmRefusedException>(() => RunAsync(Library, run => run.UseSessionKey(), Cut.WithHsm, Perform));
        Assert.Equal(Ckr.OperationNotInitialized, refusal.Rv);
    }

    private async Task<List<string>> RunAsync(string kind, Action<Scenario> calls, Cut cut, params Function[] functions)
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"{cut}: {string.Join(", ", functions)}");
        var user = await hsms.AddUserAsync();
        await using var relay = new CuttingRelay(hsms.Cluster, cut, cut == Cut.WithHsm ? functions[0] : null);
        var notes = await Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        Assert.Empty(functions.Except(relay.CutFunctions));
        return notes;

        List<string> Run()
        {
            using IClient client = kind == Library ? new LibraryClient(relay) : new DotnetClient(relay);
            return new Scenario(client, user).Run(calls);
        }
    }
}

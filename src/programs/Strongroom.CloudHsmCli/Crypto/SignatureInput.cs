using Strongroom.CloudHsmCli.Keys;

namespace Strongroom.CloudHsmCli.Crypto;

/// <summary>The input that signing and verifying have in common: the key, and the data or its digest.</summary>
internal static class SignatureInput
{
    private static readonly Option<string[]> KeyFilterOption = CommonOptions.Filter("--key-filter");
    private static readonly BinaryInput Data = new("--data", "the data");

    public static Option[] Options => [KeyFilterOption, .. Data.Options];

    public static async Task<(HsmSession Session, ulong Key, WireMechanism Mechanism, byte[] Input)> ReadAsync(Call call, SignatureAlgorithm algorithm)
    {
        var filter = KeyFilter.Parse(call.Need(KeyFilterOption));
        var plan = algorithm.Plan(call);
        var needsHashing = plan.Hash is not null && !plan.IsDigest;

        // Open the input before the login, but hash it afterwards: the HSM computes hashes that .NET lacks.
        var unhashedInput = needsHashing ? null : plan.RequireValidLength(Data.Read(call));
        using var toHash = needsHashing ? Data.Open(call) : Stream.Null;
        var cluster = await call.LoggedInAsync();
        var session = await cluster.SessionAsync(call.Cancel);
        var key = await filter.FindOneAsync(session, call.Cancel);
        var input = unhashedInput ?? await plan.Hash!.ComputeAsync(toHash, session, cluster.Client, call.Cancel);
        return (session, key, plan.Mechanism, [.. plan.Prefix, .. input]);
    }
}

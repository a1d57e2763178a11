namespace Strongroom.Client;

public sealed partial class HsmClient
{
    /// <summary>Returns the mechanisms of this HSM with their limits and the shapes of their parameters.</summary>
    public async Task<WireMechanismInfo[]> GetMechanismsAsync(CancellationToken cancel = default) =>
        (await CallAsync<GetMechanismsRequest, GetMechanismsReply>(new(), cancel).InContext()).Mechanisms;

    /// <summary>Opens a session of this instance. Its session objects exist until it is closed.</summary>
    public async Task<HsmSession> OpenSessionAsync(bool readWrite, CancellationToken cancel = default)
    {
        var id = (_pool.Connector.NextId() * 2) + (readWrite ? 1UL : 0UL); // Odd ids are read-write sessions.
        await CallAsync<OpenSessionRequest, OpenSessionReply>(new(id), cancel).InContext();
        return new HsmSession(this, id);
    }

    /// <summary>Returns random bytes from the HSM.</summary>
    /// <param name="length">At most 1048576.</param>
    public async Task<ReadOnlyMemory<byte>> GenerateRandomAsync(int length, CancellationToken cancel = default) =>
        (await CallAsync<GenerateRandomRequest, GenerateRandomReply>(new((ulong)length), cancel).InContext()).Data;

    /// <summary>Sends data to the HSM, which returns it unchanged.</summary>
    public async Task<ReadOnlyMemory<byte>> EchoAsync(ReadOnlyMemory<byte> data, CancellationToken cancel = default) =>
        (await CallAsync<EchoRequest, EchoReply>(new(data), cancel).InContext()).Data;

    internal ulong NextCreationNumber() => _pool.Connector.NextId();
}

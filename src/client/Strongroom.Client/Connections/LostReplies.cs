namespace Strongroom.Client.Connections;

/// <summary>Sends requests that can't be repeated. If the connection breaks, the reply is fetched from the same HSM on a new connection.</summary>
internal sealed class LostReplies(Connector connector, TimeSpan answerWithin)
{
    private static readonly TimeSpan ConnectWithin = TimeSpan.FromSeconds(3);

    /// <summary>Whether a request can be sent again: repeating it is harmless, or the HSM recognises its id.</summary>
    public static bool MayRepeat(Function function) =>
        ProtocolRepeats.MayRepeat(function) || function is Function.Update or Function.Finish or Function.SetPin or Function.InitPin;

    /// <summary>Whether a lost reply must be fetched from the HSM, because the request can't be sent again.</summary>
    public static bool MustFetchLostReply(Function function) => !MayRepeat(function) && function != Function.ZeroizeAsAdmin;

    public async Task<TReply> CallAsync<TRequest, TReply>(Connection connection, ulong id, TRequest request, CancellationToken cancel)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        try
        {
            return await connection.CallAsync<TRequest, TReply>(id, request, answerWithin, cancel, CallKind.Home).InContext();
        }
        catch (HsmUnreachableException lost) when (lost is { MayHaveTakenEffect: true, InnerException: IOException and not OutageException })
        {
            var frame = await FetchAsync(connection.Hsm!, id, cancel).InContext();
            if (frame.IsEmpty)
            {
                throw;
            }

            // Decode the fetched frame like any other reply, so that a refusal throws.
            var call = new PendingCall<TReply>(TRequest.Function);
            var reader = new FrameReader();
            call.Complete(reader, reader.Reply(frame));
            return await call.Task.InContext();
        }
    }

    // Returns no bytes if the HSM does not answer, or does not know the request.
    private async Task<ReadOnlyMemory<byte>> FetchAsync(KnownHsm hsm, ulong id, CancellationToken cancel)
    {
        Connection? connection = null;
        try
        {
            connection = await connector.OpenAsync(hsm, ConnectWithin, cancel).InContext();
            return (await connection.CallAsync<GetLostReplyRequest, GetLostReplyReply>(connector.NextId(), new(id), answerWithin, cancel).InContext()).Frame;
        }
        catch (Exception e) when (e is HsmUnreachableException or HsmNotTrustedException or HsmRefusedException or HsmBehindException)
        {
            return default;
        }
        finally
        {
            connection?.Retire();
        }
    }
}

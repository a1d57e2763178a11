using System.ComponentModel;
using Strongroom.Client.Connections;

namespace Strongroom.Client;

/// <summary>Sends one request to one HSM and does not repeat it. For callers that do something else if there is no answer.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SingleCall
{
    /// <summary>Connects as a new instance without a login, sends the request, and closes the connection.</summary>
    /// <param name="options">Only the first of its HSMs is used.</param>
    /// <param name="request">The request.</param>
    /// <exception cref="HsmUnreachableException">No answer arrived within the time limits of the options.</exception>
    /// <exception cref="HsmNotTrustedException">The server does not belong to this cluster.</exception>
    /// <exception cref="HsmRefusedException">The HSM refused the request.</exception>
    public static async Task<TReply> AskAsync<TRequest, TReply>(HsmClientOptions options, TRequest request, CancellationToken cancel = default)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        ArgumentNullException.ThrowIfNull(options);
        using var connector = new Connector(options);
        var connection = await connector.OpenAsync(new KnownHsm(options.Hsms[0]), options.ReachWithin, cancel).ConfigureAwait(false);
        await using (connection.ConfigureAwait(false))
        {
            try
            {
                return await connection.CallAsync<TRequest, TReply>(connector.NextId(), request, options.AnswerWithin, cancel).ConfigureAwait(false);
            }
            catch (HsmBehindException behind)
            {
                throw new HsmUnreachableException(behind.Message, mayHaveTakenEffect: false, behind);
            }
        }
    }
}

using System.Text.Json;

namespace Strongroom.Deployment.Servers.ControlPlane;

/// <summary>How the servers and the console learn about HSMs and the rest of DIR, which their user can't read. Thread-safe.</summary>
/// <param name="answers">The control plane in this process. Null if it is in another one.</param>
public sealed class ControlPlaneClient(Layout layout, ControlAnswers? answers = null)
{
    internal string? OtherSocket { get; init; }

    private string SocketPath => OtherSocket ?? layout.ControlPlaneSocket;

    /// <exception cref="RefusalException">The request has failed, or the control plane does not answer.</exception>
    public async Task<TOutput> AskAsync<TInput, TOutput>(ControlRequest<TInput, TOutput> request, TInput input, CancellationToken cancel)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(input, request.Input);
        return Read(request, await (answers?.RunAsync(request.Name, json, cancel) ?? ControlPlaneSocket.AskAsync(SocketPath, request.Name, json, cancel)));
    }

    public Task<TOutput> AskAsync<TOutput>(ControlRequest<string, TOutput> request, CancellationToken cancel) => AskAsync(request, "", cancel);

    /// <summary>Blocks. Use it only for requests that the control plane answers without waiting.</summary>
    public TOutput Ask<TInput, TOutput>(ControlRequest<TInput, TOutput> request, TInput input)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(input, request.Input);
        return Read(
            request,
            answers?.RunAsync(request.Name, json, CancellationToken.None).GetAwaiter().GetResult() ?? ControlPlaneSocket.Ask(SocketPath, request.Name, json)
        );
    }

    public TOutput Ask<TOutput>(ControlRequest<string, TOutput> request) => Ask(request, "");

    private static TOutput Read<TInput, TOutput>(ControlRequest<TInput, TOutput> request, byte[] json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, request.Output)!;
        }
        catch (JsonException cut)
        {
            throw ControlPlaneSocket.Silent(cut);
        }
    }
}

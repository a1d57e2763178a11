using System.Text.Json;

namespace Strongroom.Deployment.Servers.ControlPlane;

/// <summary>How the servers and the console learn about HSMs and the rest of DIR, which their user can't read. Thread-safe.</summary>
/// <param name="answers">The control plane in this process. Null if it is in another one.</param>
public sealed class ControlPlaneClient(Layout layout, ControlAnswers? answers = null) : IControlPlane
{
    internal string? OtherSocket { get; init; }

    private string SocketPath => OtherSocket ?? layout.ControlPlaneSocket;

    public async Task<TOutput> AskAsync<TInput, TOutput>(ControlRequest<TInput, TOutput> request, TInput input, CancellationToken cancel) =>
        ParseAnswer(request, await SendAsync(request.Name, JsonSerializer.SerializeToUtf8Bytes(input, request.Input), cancel));

    public Task<TOutput> AskAsync<TOutput>(ControlRequest<string, TOutput> request, CancellationToken cancel) => AskAsync(request, "", cancel);

    /// <summary>Blocks. Use it only for requests that the control plane answers without waiting.</summary>
    public TOutput Ask<TInput, TOutput>(ControlRequest<TInput, TOutput> request, TInput input)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(input, request.Input);
        var localAnswer = answers?.RunAsync(request.Name, json, CancellationToken.None).GetAwaiter().GetResult();
        return ParseAnswer(request, localAnswer ?? ControlPlaneSocket.Ask(SocketPath, request.Name, json));
    }

    public TOutput Ask<TOutput>(ControlRequest<string, TOutput> request) => Ask(request, "");

    // Calls the control plane directly if it runs in this process, and otherwise through its socket.
    private Task<byte[]> SendAsync(string name, byte[] input, CancellationToken cancel) =>
        answers?.RunAsync(name, input, cancel) ?? ControlPlaneSocket.AskAsync(SocketPath, name, input, cancel);

    private static TOutput ParseAnswer<TInput, TOutput>(ControlRequest<TInput, TOutput> request, byte[] json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, request.Output)!;
        }
        catch (JsonException truncated)
        {
            throw ControlPlaneSocket.NoAnswerError(truncated);
        }
    }
}

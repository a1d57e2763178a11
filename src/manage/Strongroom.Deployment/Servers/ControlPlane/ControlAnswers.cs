using System.Text.Json;

namespace Strongroom.Deployment.Servers.ControlPlane;

/// <summary>The requests that a control plane answers. It refuses all others. Add all of them before the first one arrives.</summary>
public sealed class ControlAnswers
{
    private readonly Dictionary<string, Func<ReadOnlyMemory<byte>, CancellationToken, Task<byte[]>>> _answers = new(StringComparer.Ordinal);

    public void Add<TInput, TOutput>(ControlRequest<TInput, TOutput> request, Func<TInput, CancellationToken, Task<TOutput>> answer) =>
        _answers.Add(request.Name, async (json, cancel) =>
        {
            var input = JsonSerializer.Deserialize(json.Span, request.Input) ?? throw new JsonException($"{request.Name} needs an input.");
            return JsonSerializer.SerializeToUtf8Bytes(await answer(input, cancel), request.Output);
        });

    public void Add<TInput, TOutput>(ControlRequest<TInput, TOutput> request, Func<TInput, TOutput> answer) =>
        Add(request, (input, _) => Task.FromResult(answer(input)));

    public void AddAction(ControlRequest<string, bool> request, Action operation) => Add(request, _ =>
        {
            operation();
            return true;
        });

    internal Task<byte[]> RunAsync(string name, ReadOnlyMemory<byte> input, CancellationToken cancel) =>
        _answers.TryGetValue(name, out var answer) ? answer(input, cancel) : throw new RefusalException("The control plane has no such request.");
}
